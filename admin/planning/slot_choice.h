// Chooses the slots with which one shard sheds an amount of load.
//
// The fewest bytes would move if it took the slots in the order of their cost per byte, but those
// lie scattered. It therefore takes a few outstanding slots singly, and the rest as one run of
// neighbours that skips a few wasteful slots. It uses as few of these exceptions as keep the bytes
// within kRangeAllowance of the least. Pure. Cost: O(slots log slots).
#ifndef SLOTMESH_ADMIN_PLANNING_SLOT_CHOICE_H_
#define SLOTMESH_ADMIN_PLANNING_SLOT_CHOICE_H_

#include <cstddef>
#include <vector>

#include "absl/types/span.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

inline constexpr double kRangeAllowance = 1.15;
inline constexpr size_t kExceptionsMax = 1024;  // Of each of the two kinds.

struct SlotCost {
  slots::Slot slot = 0;
  double cost = 0;   // In the unit that the plan evens out. Above 0.
  double error = 0;  // The standard error of `cost`. A difference within it is taken for noise.
  double bytes = 0;  // Above 0.
};

// Returns ascending indexes into `slots`, which is sorted by slot. Their costs add up to at most
// `most`, and to at least `need` if it finds a way.
std::vector<size_t> ChooseSlots(absl::Span<const SlotCost> slots, double need, double most);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_SLOT_CHOICE_H_
