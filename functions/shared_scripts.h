// The scripts of SCRIPT LOAD as all nodes of a cluster have them.
//
// Clients load a script on one node and call it by its hash on any. So a node that loads a script
// sends it to the others, and the client's reply waits for them (kWaitMillis at most). What a node
// misses (it was down, joined later, or a frame was lost) it gets afterwards: every
// kCompareMillis each node tells another one how many scripts it has and a sum of their hashes; if
// that differs the two exchange their lists, then the texts. In a large cluster a node compares
// only with its two neighbours by id, and only once it has had a script.
//
// SCRIPT FLUSH on one node empties all. It begins a new generation: scripts of an older one are
// dropped wherever they come from, so none comes back. A flush of what is empty begins none, so
// that clients may send it to every node. A node that has not met the others yet takes over their
// generation and keeps its own scripts.
//
// Shared are at most kScriptsMax scripts and kBytesMax bytes of text, each at most kTextBytesMax;
// what is beyond stays on the node that loaded it. A cluster that is stopped as a whole forgets its
// scripts, as every server does. Nodes of releases that know nothing of this are left alone: they
// never answer.
//
// Engine thread only; borrows its parts.
#ifndef SLOTMESH_FUNCTIONS_SHARED_SCRIPTS_H_
#define SLOTMESH_FUNCTIONS_SHARED_SCRIPTS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "functions/functions.h"
#include "functions/script_cache.h"
#include "node/cluster/link/pubsub_tag.h"
#include "slots/ids.h"

namespace slotmesh::functions {

class ScriptNetwork {
 public:
  virtual ~ScriptNetwork() = default;
  // False if it was not taken: the connection is full or broken.
  virtual bool SendScripts(const slots::NodeId& to, std::string frame) = 0;
  // The other members that can be reached, in the order of their ids from this node's on.
  virtual void ForEachPeer(absl::FunctionRef<void(const slots::NodeId&)> visit) = 0;
  // See slots::IsLargeCluster.
  virtual bool is_large() const { return false; }
  // A script runs: the cache has to stay as it is.
  virtual bool script_runs() const = 0;
};

class SharedScripts : public ScriptSharer {
 public:
  static constexpr char kFrame = node::ByteOf(node::PubSubTag::kScripts);
  static constexpr size_t kScriptsMax = 10'000;
  static constexpr size_t kBytesMax = size_t{64} << 20;
  static constexpr size_t kTextBytesMax = size_t{1} << 20;
  static constexpr size_t kFrameTextBytes = size_t{256} << 10;  // Of several texts in one frame.
  static constexpr size_t kDelayedMax = 1024;                   // Frames that wait for a script.
  static constexpr int64_t kWaitMillis = 500;
  static constexpr int64_t kCompareMillis = 1000;
  // Without scripts, comparisons only keep the streams of a small cluster open.
  static constexpr int64_t kIdleCompareMillis = 3000;
  static constexpr int64_t kGreetAgainMillis = 5000;

  SharedScripts(ScriptCache& scripts, ScriptNetwork& network)
      : scripts_(scripts), network_(network) {}

  // ScriptSharer.
  uint64_t Share(const Script& script, int64_t now_ms) override;
  uint64_t Flush(int64_t now_ms) override;
  void Await(uint64_t ticket, std::function<void()> done) override;

  // False if the frame is not one of these.
  bool OnFrame(const slots::NodeId& from, std::string_view frame);
  // The connection to or from the node broke: frames may be lost.
  void OnLost(const slots::NodeId& peer);
  // Some times a second.
  void Tick(int64_t now_ms);

  size_t size() const { return shared_.size(); }
  uint64_t bad_frames() const { return bad_frames_; }

 private:
  struct Peer {
    bool answers = false;  // It is of a release that shares scripts.
    int64_t greet_ms = 0;  // When it is asked (again) whether it does.
    bool missed = false;   // A wait has ended without its receipt.
  };
  struct Wait {
    std::set<slots::NodeId> peers;
    int64_t until_ms = 0;
    std::function<void()> done;
  };
  struct Shared {
    Sha1Text hash;
    size_t bytes = 0;
  };

  // Contents of frames; false: damaged.
  bool Handle(const slots::NodeId& from, std::string_view bytes);
  bool TakeScripts(std::string_view bytes);
  bool OnSummary(const slots::NodeId& from, std::string_view bytes);
  bool OnList(const slots::NodeId& from, std::string_view bytes);
  bool OnReceipt(const slots::NodeId& from, std::string_view bytes);
  void HandleDelayed();
  std::vector<slots::NodeId> Partners() const;

  // What another node says of its generation. False if it is behind, and what it has is void.
  bool Meet(uint64_t generation);
  bool Note(std::string_view hash, size_t bytes);
  void ForgetAll();
  std::string Begin(char kind) const;
  // `answer`: the other node is to send its own.
  std::string Summary(bool answer) const;
  std::string List(bool answer) const;
  // To all who share scripts; the ticket to wait for, 0 if there are none.
  uint64_t SendToAll(int64_t now_ms, absl::FunctionRef<std::string(uint64_t ticket)> make);
  void Settle(absl::FunctionRef<bool(Wait&)> is_over);

  ScriptCache& scripts_;
  ScriptNetwork& network_;
  uint64_t generation_ = 0;
  bool met_ = false;                   // Another node has said its generation.
  std::map<uint64_t, Shared> shared_;  // By the first 64 bits of the hash.
  size_t bytes_ = 0;
  uint64_t sum_ = 0;  // Exclusive or of the keys.
  std::map<slots::NodeId, Peer> peers_;
  std::map<uint64_t, Wait> waits_;  // By ticket.
  uint64_t last_ticket_ = 0;
  std::vector<std::pair<slots::NodeId, std::string>> delayed_;
  int64_t compared_ms_ = 0;
  size_t next_peer_ = 0;
  uint64_t bad_frames_ = 0;
};

}  // namespace slotmesh::functions

#endif  // SLOTMESH_FUNCTIONS_SHARED_SCRIPTS_H_
