// Finds hand-overs that give each machine a share of the primaries in proportion to its nodes.
//
// The shares are those of Webster's method. A primary may have to reach another machine through a
// chain, from a to b in one shard and from b to c in another. If no chain is left, no choice of
// primaries is more even. Pure. One search takes O(n log n) for n members.
#ifndef SLOTMESH_ADMIN_PLANNING_PRIMARY_BALANCE_H_
#define SLOTMESH_ADMIN_PLANNING_PRIMARY_BALANCE_H_

#include <cstddef>
#include <vector>

#include "admin/planning/role_layout.h"

namespace slotmesh::admin {

struct HandOverTo {
  size_t shard = 0;
  size_t replica = 0;
};

// Returns the chain that moves one primary off the fullest machine that can lose one. Its last
// hand-over takes the primary from that machine. Empty if none makes the machines more even.
std::vector<HandOverTo> FindEveningChain(const RoleLayout& layout);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_PRIMARY_BALANCE_H_
