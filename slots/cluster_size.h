// The size from which a cluster saves connections and frames. In a small cluster, all members are
// connected to each other, and hear of each change at once.
#ifndef SLOTMESH_SLOTS_CLUSTER_SIZE_H_
#define SLOTMESH_SLOTS_CLUSTER_SIZE_H_

#include <cstddef>

namespace slotmesh::slots {

inline constexpr size_t kSmallClusterMax = 16;

constexpr bool IsLargeCluster(size_t members) { return members > kSmallClusterMax; }

}  // namespace slotmesh::slots

#endif  // SLOTMESH_SLOTS_CLUSTER_SIZE_H_
