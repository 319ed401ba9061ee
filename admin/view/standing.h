// What a node tells another node that looks for its cluster. Plain values and a pure function.
#ifndef SLOTMESH_ADMIN_VIEW_STANDING_H_
#define SLOTMESH_ADMIN_VIEW_STANDING_H_

#include <cstdint>
#include <string>

#include "absl/time/time.h"
#include "admin/view/cluster_view.h"
#include "slots/ids.h"

namespace slotmesh::admin {

// The numbers are those on the wire.
enum class History : uint8_t {
  kUnknown = 0,  // The node has no map, so it may belong to any cluster.
  kFresh = 1,    // The node has no keys, and no slot of its cluster has an owner.
  kOwnData = 2,  // The node has keys or slots, but they are not those of a formed cluster.
  kFormed = 3,   // The node belongs to a formed cluster, or remembers one.
};

struct Standing {
  std::string hostname;
  History history = History::kUnknown;
  slots::LogId log;
  bool decides = false;  // The node reaches a majority of the voters, and its log is not sealed.
  bool arbiter = false;
  // The node has heard from each primary within this time. Infinite if one has failed or restarted.
  // Zero from an older release.
  absl::Duration primaries_heard_within = absl::ZeroDuration();
  bool removed_while_down = false;  // See ClusterView. It is not sent.
};

Standing StandingOf(const ClusterView& view);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_STANDING_H_
