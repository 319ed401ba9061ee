// One replica of this node, as this node sees it: what it said of itself, how far it is, and the
// bytes that its connection sends next.
//
// Made by a client's first REPLCONF, SYNC or PSYNC. A replica that needs a full copy waits for a
// snapshot, gets the snapshot's file, then the stream from the snapshot's offset on; one that only
// missed some of the stream gets that.
//
// The socket reads the stream from the backlog, so a slow replica costs no memory but the backlog
// that it still needs. From the start of a full copy until the replica has caught up, most of that
// spills to a temporary file, which client-output-buffer-limit does not count.
//
// Engine thread only. Borrows the client and all of its environment.
#ifndef SLOTMESH_NODE_REPLICATION_REPLICA_H_
#define SLOTMESH_NODE_REPLICATION_REPLICA_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "node/clients/client.h"
#include "node/engine/engine.h"
#include "node/replication/backlog.h"
#include "node/replication/plain_stream.h"
#include "node/replication/spill_queue.h"
#include "node/replication/stream_output.h"
#include "slots/base/posted_tasks.h"
#include "slots/ids.h"

namespace slotmesh::node {

// A file that is open for reading; it may have no name any more.
class OpenFile {
 public:
  // -1 if that could not be opened.
  OpenFile(int descriptor, uint64_t size) : descriptor_(descriptor), size_(size) {}
  ~OpenFile();
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;

  bool ok() const { return descriptor_ >= 0; }
  uint64_t size() const { return size_; }
  // At most `max` bytes from `offset` on; empty at an error.
  std::string Read(uint64_t offset, size_t max) const;

 private:
  const int descriptor_;
  const uint64_t size_;
};

class Replica final : public OutputFeed {
 public:
  class Owner {
   public:
    // May destroy it.
    virtual void OnGone(Replica& replica) = 0;
    // Whole slots come or leave behind that offset of the stream. A replica outside the cluster can
    // only follow with a new copy: its connection ends.
    virtual void OnSlotsMoved(uint64_t offset) = 0;
    // As OutputFeed has it.
    virtual void OnReply(const Replica& replica, std::string_view command,
                         const OutputBuffer& reply) = 0;

   protected:
    ~Owner() = default;
  };
  enum class State : uint8_t {
    kOptions = 0,  // Has only said what it is.
    kWaiting = 1,  // For a snapshot to begin,
    kSaving = 2,   // for its file to be written,
    kSending = 3,  // and for the file to arrive.
    kOnline = 4,   // Gets the stream.
  };
  // What it says of itself with REPLCONF.
  struct Options {
    int64_t port = 0;
    std::string address;        // Empty: the connection's.
    bool takes_stream = false;  // capa eof: a file whose length is not known at its beginning.
    bool knows_psync2 = false;
    bool only_file = false;  // rdb-only: goes once it has it.
    // What is to be in the file (rdb-filter-only).
    bool wants_keys = true;
    bool wants_functions = true;
    // The single port exports only these whole databases: numbers by index (rdb-whole-databases).
    std::map<int, int> whole_databases;
    // The major number of Valkey's version, which slotmesh states as well; 0: Redis, or very old.
    int64_t valkey_version = 0;
    bool old_style = false;  // SYNC: neither told of histories nor expected to acknowledge.
    // The process that it is, in a cluster; zero if it does not say.
    slots::NodeId node;
    slots::BootId boot = 0;
  };

  struct Environment {
    const Engine& engine;
    const Snapshots& snapshots;
    Log& log;
    TaskPoster post;  // To the engine thread, from any thread.
  };

  Replica(Client& client, Backlog& backlog, Owner& owner, Environment environment)
      : env_(std::move(environment)), client_(client), backlog_(backlog), owner_(owner) {}

  Client& client() { return client_; }
  const Client& client() const { return client_; }
  Options& options() { return options_; }
  const Options& options() const { return options_; }
  State state() const { return state_; }
  // The address on which it listens, for the log.
  std::string Name() const;
  bool needs_stream() const { return state_ >= State::kSaving && !options_.only_file; }
  // The first offset that it keeps in memory. REQUIRES: needs_stream().
  uint64_t needs_from() const;
  // True from the start of a full copy until the replica has got the whole stream once.
  bool catches_up() const { return catches_up_; }

  // Its history is this node's up to there only, though it has more; it is told so with its copy.
  void set_diverged_at(uint64_t offset) { diverged_at_ = offset; }
  // Waits for a snapshot since `now_ms`.
  void Wait(int64_t now_ms);
  int64_t waits_since_ms() const { return waits_since_ms_; }
  // The snapshot's offset is known.
  void BeginCopy(std::string_view history, uint64_t offset);
  // `file` follows, then the stream.
  void SendFile(std::shared_ptr<const OpenFile> file);
  // The file comes in pieces, between marks; the stream follows once the replica acknowledges.
  void BeginPieces(std::string_view mark);
  void SendPiece(StreamPipe::Piece piece);
  void EndPieces(std::string_view mark);
  // Releases the pieces that wait for the socket, unless they are few.
  void SpillPieces();
  bool awaits_pieces() const { return pieces_ != nullptr && pieces_->size() == 0; }
  // All of the file is here, if any is.
  bool file_is_whole() const { return file_ != nullptr || pieces_ended_; }
  // It is of no cluster, and this node is: the stream goes out as PlainStream has it. Before any of
  // it does.
  void StayOutside() { plain_ = std::make_unique<PlainStream>(); }
  // The stream from there on.
  void GoOnline(uint64_t offset, int64_t now_ms);
  // There is more of the stream.
  void Wake() {
    if (catches_up_) [[unlikely]]
      SpillStream();
    if (state_ == State::kOnline) client_.host()->Flush(client_);
  }
  // What it has, as it says. True if that is news.
  bool Acknowledge(uint64_t offset, uint64_t synced, int64_t now_ms);
  bool has_acknowledged() const { return has_acknowledged_; }
  uint64_t acknowledged() const { return acknowledged_; }
  uint64_t synced() const { return synced_; }  // On its disk.
  int64_t last_ack_ms() const { return last_ack_ms_; }
  // Something to keep the connection from timing out.
  void KeepAlive();

  // Engine's time, kept by whoever owns the replicas.
  void set_now_ms(int64_t now_ms) { now_ms_ = now_ms; }

  // OutputFeed.
  void Fill(OutputBuffer& output) override;
  size_t waiting_bytes() const override;
  void OnReply(std::string_view command, const OutputBuffer& reply) override {
    owner_.OnReply(*this, command, reply);
  }
  void OnGone() override { owner_.OnGone(*this); }

 private:
  void FillFromFile(OutputBuffer& output);
  void FillFromPieces(OutputBuffer& output);
  void FileSent();
  void FillFromStream(OutputBuffer& output);
  void OnQueueReady();
  std::unique_ptr<SpillQueue> MakeQueue();
  void SpillStream();
  // Bytes that stay well below the replica's output limits.
  uint64_t ShareOfLimit() const;
  // The offset up to which the stream is sent or spilled.
  uint64_t released_until() const;

  const Environment env_;
  Client& client_;
  Backlog& backlog_;
  Owner& owner_;
  Options options_;
  State state_ = State::kOptions;
  int64_t now_ms_ = 0;
  int64_t waits_since_ms_ = 0;
  uint64_t position_ = 0;  // Of the next byte of the stream.
  std::optional<uint64_t> diverged_at_;
  bool has_acknowledged_ = false;
  uint64_t acknowledged_ = 0;
  uint64_t synced_ = 0;
  int64_t last_ack_ms_ = 0;
  std::shared_ptr<const OpenFile> file_;
  uint64_t file_position_ = 0;
  std::unique_ptr<SpillQueue> pieces_;  // Null unless a copy in pieces is under way.
  bool pieces_ended_ = false;
  std::unique_ptr<PlainStream> plain_;  // Null: the stream goes out as it is.
  bool catches_up_ = false;
  std::unique_ptr<SpillQueue> spilled_;  // The stream from `position_` on. May be null.
  Lifetime lifetime_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_REPLICATION_REPLICA_H_
