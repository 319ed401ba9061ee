// The second phase of load_plan.h: the shards above their targets shed slots to those below. Pure.
#ifndef SLOTMESH_ADMIN_PLANNING_EXCESS_LOAD_H_
#define SLOTMESH_ADMIN_PLANNING_EXCESS_LOAD_H_

#include "admin/planning/load_board.h"

namespace slotmesh::admin {

// Moves as little as brings each shard within `slack` of its target, which is a share of 1.
void ShedExcess(double slack, LoadBoard* board);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_EXCESS_LOAD_H_
