// The first phase of load_plan.h: it places the large slots as if the others did not exist, because
// those can fill any gap afterwards. Pure.
#ifndef SLOTMESH_ADMIN_PLANNING_LARGE_SLOTS_H_
#define SLOTMESH_ADMIN_PLANNING_LARGE_SLOTS_H_

#include "admin/planning/load_board.h"

namespace slotmesh::admin {

// Moves and swaps large slots until those of each shard add up to at most its share and `slack`,
// or until no such step lowers the sum of the shard.
void PlaceLargeSlots(double slack, LoadBoard* board);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_LARGE_SLOTS_H_
