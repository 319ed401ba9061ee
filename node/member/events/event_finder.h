// Derives a cluster's events from two of its pictures. Pure.
#ifndef SLOTMESH_NODE_MEMBER_EVENTS_EVENT_FINDER_H_
#define SLOTMESH_NODE_MEMBER_EVENTS_EVENT_FINDER_H_

#include <vector>

#include "admin/load/events.h"
#include "node/cluster/link/control_link.h"

namespace slotmesh::node {

// The events have no time yet. Their causes are those that the pictures show, or presumed ones.
// REQUIRES: both pictures have a map of the same log.
std::vector<admin::ClusterEvent> FindEvents(const ClusterPicture& before,
                                            const ClusterPicture& after);

// Orders an event that is no change of the map behind the changes up to `version`.
void PlaceEvent(const slots::MapVersion& version, admin::ClusterEvent* event);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_EVENTS_EVENT_FINDER_H_
