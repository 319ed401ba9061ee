// The primary's stream, taken apart and carried out: commands one by one, transactions as a whole.
//
// Engine thread only. Borrows engine and dispatcher. What has taken effect is handed on byte for
// byte (`on_applied`), so that this node's own replicas get the same stream; half a transaction is
// neither carried out nor handed on, and forgotten with the connection. Memory: what of the last
// command has arrived, and the transaction's commands.
#ifndef SLOTMESH_NODE_REPLICATION_STREAM_READER_H_
#define SLOTMESH_NODE_REPLICATION_STREAM_READER_H_

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "node/clients/client.h"
#include "node/clients/owned_args.h"
#include "node/dispatch/dispatcher.h"
#include "node/persist/aof_commands.h"
#include "node/persist/slot_commands.h"

namespace slotmesh::node {

class StreamReader {
 public:
  struct Handlers {
    std::function<void(std::string_view)> on_applied;
    // REPLCONF GETACK has been handed on, so the answer's offset includes it.
    std::function<void()> on_get_ack;
    // The same for a mark (stream_tap.h).
    std::function<void(std::string_view text)> on_mark;
    // A command that ended with an error, which it did not at the primary.
    std::function<void(std::string_view command, std::string_view error)> on_error;
    // A write is about to take effect that the disk does not take.
    std::function<void()> on_unsaved;
    SlotCommands* slot_commands = nullptr;  // Borrowed; null: all commands are ordinary ones.
  };
  // The commands are `client`'s.
  StreamReader(Engine& engine, Dispatcher& dispatcher, Client& client, Handlers handlers)
      : engine_(engine), dispatcher_(dispatcher), client_(client), handlers_(std::move(handlers)) {}

  // DATA_LOSS if that is no stream, or if it selects a whole database that this server cannot hold.
  // UNIMPLEMENTED at a command that this node lacks, unless MaySkipWrites().
  // Nothing from that place on was carried out, nor the transaction around it.
  // While clients are paused it is kept and nothing carried out.
  absl::Status Read(std::string_view bytes);
  // The connection is over: what has not taken effect is forgotten.
  void Reset();
  // Have come and are not handed on.
  size_t pending_bytes() const { return pending_.size(); }
  // False in a synced shard, whose replicas must not acknowledge a write that they lack.
  bool MaySkipWrites() const;

 private:
  // These two return false if the reader must stop at the command, because Lacks() it.
  bool Take(const std::vector<std::string_view>& words);
  bool Run(Args words);
  bool Lacks(Args words) const;
  bool Writes(Args words) const;
  void RunTransaction();
  // Hands on the stream's bytes of [handed_on_, position).
  void HandOn(size_t position);

  Engine& engine_;
  Dispatcher& dispatcher_;
  Client& client_;
  const Handlers handlers_;
  std::string pending_;   // From the first byte that has not been handed on.
  size_t handed_on_ = 0;  // Of pending_, within Read.
  size_t parsed_ = 0;
  AofCommands::Missing missing_;  // Of the command behind that, in pending_.
  bool in_transaction_ = false;
  std::vector<OwnedArgs> transaction_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_REPLICATION_STREAM_READER_H_
