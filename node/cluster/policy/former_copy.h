// Decides when a replica that has left its shard may discard its copy of that shard (SAFETY 61).
//
// The replica may have been removed, forgotten, detached, or given to another primary. In each case
// it retains its keys and takes no new copy, until one of these holds:
//
// - A member of the former shard confirms that it has a current copy. The question is asked after
//   the change, so of two replicas that leave at once, at most one is confirmed by the other.
// - The former shard has no slots of those keys any more.
// - An operator accepts the loss.
//
// Only the processes that were in sync at the change can confirm. A restarted one may have lost its
// data, and a stale one may have been promoted by force. A step machine of the engine thread,
// without clock and I/O.
#ifndef SLOTMESH_NODE_CLUSTER_POLICY_FORMER_COPY_H_
#define SLOTMESH_NODE_CLUSTER_POLICY_FORMER_COPY_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "node/cluster/link/control_link.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class FormerCopy {
 public:
  // The pause between two questions doubles from the first value to the second.
  static constexpr int64_t kPauseMillisMin = 100;
  static constexpr int64_t kPauseMillisMax = 5000;

  enum class State : uint8_t {
    kNone,
    kSettling,     // The first answer, or the node's new role, is awaited. That takes a moment.
    kUnconfirmed,  // No member of the former shard has confirmed its copy.
  };

  struct Witness {
    slots::NodeInfo member;
    slots::BootId boot = 0;
    bool is_primary = false;
  };
  // Has one of the witnesses a current copy of `shard`?
  struct Question {
    uint64_t number = 0;
    slots::ShardId shard;
    uint64_t offset = 0;  // Of this node's copy.
    std::vector<Witness> witnesses;
  };

  struct Input {
    const ClusterPicture& picture;
    slots::NodeId self;
    uint64_t offset = 0;        // Of this node's data in the stream that it is from.
    bool may_drop_keys = true;  // False while the engine loads data, or is still a replica.
    int64_t now_ms = 0;
  };
  struct Output {
    std::optional<Question> ask;  // The caller asks it, and calls OnAnswer().
    bool drop_keys = false;       // The caller removes all keys. For a replica, the sync does that.
    std::string note;             // A log line, or empty.
  };
  using KeyCounter = absl::FunctionRef<uint64_t(const slots::SlotSet&)>;

  // Call for each picture, before a sync begins, and from a timer. REQUIRES: the node's files have
  // been loaded.
  Output Step(const Input& input, KeyCounter count_keys);
  // Returns a log line, or an empty text.
  std::string OnAnswer(uint64_t number, bool confirmed, int64_t now_ms);
  void AcceptLoss();

  State state() const;

 private:
  struct Retained {
    Question question;
    slots::LogId log;
    slots::SlotSet slots;
    uint64_t keys = 0;
    bool released = false;
    bool asking = false;
    int64_t pause_ms = 0;  // 0 until a question has failed.
    int64_t ask_at_ms = 0;
  };

  void NoticeDeparture(const Input& input, KeyCounter count_keys);
  void Retain(const slots::SlotMap& map, const ledger::View& decided, const slots::ShardInfo& shard,
              const Input& input);

  bool has_role_ = false;  // This process has seen itself in a shard.
  // The last map in which this node was a replica, and its view. Null if it was none.
  std::shared_ptr<const slots::SlotMap> replica_map_;
  std::shared_ptr<const ledger::View> replica_view_;
  slots::ShardId replica_of_;
  std::optional<Retained> retained_;
  uint64_t questions_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_POLICY_FORMER_COPY_H_
