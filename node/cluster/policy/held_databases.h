// Decides what a primary does with keys of whole databases that its shard does not own.
//
//   The slot is retired.       The database was deleted. The primary drops the keys. The last owner
//                              then confirms that, so that the slot may be reused (SAFETY 32).
//   The slot was never used.   The keys come from the files of another cluster. The primary creates
//                              their database in that slot, and never drops them (SAFETY 33).
//   Another shard owns it.     The keys stay, and the log says how to remove them.
//
// A step machine of the engine thread, without clock and I/O. It has one proposal open at a time.
#ifndef SLOTMESH_NODE_CLUSTER_POLICY_HELD_DATABASES_H_
#define SLOTMESH_NODE_CLUSTER_POLICY_HELD_DATABASES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "slots/ledger/entry.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"
#include "slots/whole_slots.h"

namespace slotmesh::node {

class HeldDatabases {
 public:
  // The time before the machine repeats a proposal that the map does not show.
  static constexpr int64_t kRetryMillis = 1000;
  // The time for which keys stay unserved before the log mentions them. The keys of a database that
  // has just moved away are gone sooner.
  static constexpr int64_t kNoteAfterMillis = 2000;
  // The user of a restored database whose name is unknown or taken.
  static constexpr std::string_view kRecoveredUser = "recovered";

  struct Input {
    const slots::SlotMap& map;
    const ledger::View& decided;  // The view that contains `map`.
    ledger::NodeBoot self;
    slots::SlotSet held;  // The whole slots in which this node has keys.
    // The record that the node's files gave the database in a slot. Null if they gave none.
    absl::FunctionRef<const slots::WholeDatabase*(slots::Slot)> record_of;
    // True if the files and the in-sync replicas have all earlier drops.
    absl::FunctionRef<bool()> drops_are_durable;
    int64_t now_ms = 0;
  };
  struct Output {
    slots::SlotSet drop;  // The caller removes the keys of these slots now, and journals that.
    std::optional<ledger::Change> proposal;
    std::vector<std::string> warnings;
  };

  // Call for each picture and each tick, but not while the node loads data.
  Output Step(const Input& input);

 private:
  void Propose(ledger::Change change, int64_t now_ms, Output* out);
  void NoteUnserved(const slots::SlotSet& unserved, int64_t now_ms, Output* out);

  std::optional<ledger::Change> proposed_;
  int64_t retry_at_ms_ = 0;
  slots::SlotSet unserved_;
  std::optional<int64_t> note_at_ms_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_POLICY_HELD_DATABASES_H_
