// What becomes of keys that a primary has loaded from its files, in slots that its shard does not
// own.
//
// A node that starts from the files of another server owns nothing yet: it claims the slots of its
// keys, as Redis and Valkey do, so that they are served and no later step takes them for leftovers.
// A node that was removed while it was down keeps its keys unserved, until AcceptLoss().
// former_copy.h decides for a running replica. In all other cases the keys stay, and the log says
// how many there are. A step machine of the engine thread, without clock and I/O.
#ifndef SLOTMESH_NODE_CLUSTER_POLICY_HELD_SLOTS_H_
#define SLOTMESH_NODE_CLUSTER_POLICY_HELD_SLOTS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "slots/ledger/entry.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class HeldSlots {
 public:
  // After a claim that was not committed, until the next one.
  static constexpr int64_t kRetryMillis = 1000;

  // The keys of a node.
  struct Held {
    slots::SlotSet slots;  // That have any.
    uint64_t keys = 0;     // In all of them.
  };
  struct Input {
    const slots::SlotMap& map;
    const ledger::View& decided;  // That the map is of.
    ledger::NodeBoot self;
    int64_t now_ms = 0;
  };
  struct Output {
    std::optional<ledger::SlotsAssigned> claim;  // To be proposed now.
    bool drop_copy = false;                      // All keys are to be removed now.
    std::string note;                            // For the log; empty if there is nothing to say.
  };

  // The map with which the process starts. A member that learns of its removal while it still loads
  // its files then does not claim its old slots in a cluster of its own.
  void NoteStartingMap(const slots::SlotMap& map) {
    if (map.data().nodes.size() > 1) member_of_ = map.version().log;
  }
  // To be called now and then, not while the node's files are being loaded. `find_held` is called
  // only where its answer matters.
  Output Step(const Input& input, absl::FunctionRef<Held()> find_held);

  // True if the node was removed while it was down, and has kept keys that it does not serve.
  bool has_kept_keys() const { return has_kept_keys_; }
  // Lets the next step drop those keys. Does nothing if there are none.
  void AcceptLoss() { may_drop_ = has_kept_keys_; }
  // Slots that the node has claimed for the keys of its files. ADDSLOTS may name them again.
  const slots::SlotSet& claimed() const { return claimed_; }

 private:
  bool HasLeft(const slots::SlotMap& map, const ledger::View& decided) const;
  Output Claim(const Input& input, const slots::ShardInfo& own, const Held& held);
  Output Leave(const slots::ShardInfo& own, const Held& held);

  bool settled_ = false;      // The keys of the files are accounted for.
  slots::LogId member_of_;    // Of the last cluster of several nodes; zero if there was none.
  bool was_replica_ = false;  // In that cluster.
  bool has_kept_keys_ = false;
  bool may_drop_ = false;
  slots::SlotSet claimed_;
  int64_t next_ms_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_POLICY_HELD_SLOTS_H_
