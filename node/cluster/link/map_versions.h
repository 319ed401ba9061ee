// Compares the versions of two maps. Pure.
#ifndef SLOTMESH_NODE_CLUSTER_LINK_MAP_VERSIONS_H_
#define SLOTMESH_NODE_CLUSTER_LINK_MAP_VERSIONS_H_

#include "slots/slot_map.h"

namespace slotmesh::node {

// True if the map of `version` is that of `wanted`, or a later one of the same log.
inline bool Includes(const slots::MapVersion& version, const slots::MapVersion& wanted) {
  return version == wanted || slots::IsNewer(version, wanted);
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_LINK_MAP_VERSIONS_H_
