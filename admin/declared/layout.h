// Plans the next operation that brings a declared cluster closer to its declaration.
//
// The cluster gets one shard for each full set of a primary and its replicas. The planner picks
// the first of these operations that applies:
//   1. Remove a failed member whose name a live member has taken.
//   2. Drain and dissolve a shard that is one too many.
//   3. Give a shard its missing replica, or build a new shard.
//   4. Hand over from a leaving primary, and remove the leaving members.
//   5. Make a left-over member an extra replica.
//   6. Separate the copies of a shard that has no slots yet.
//   7. Give out the slots of a new cluster, or even out the slots.
// No operation discards the last copy of a slot, so a lost shard waits for an operator (SAFETY 30).
//
// Each plan follows from the view alone, so a new leader continues where the last one stopped. The
// planner only remembers when a member last joined, and when a slot last changed its primary.
//
// A step machine without I/O or clock. Thread-compatible.
#ifndef SLOTMESH_ADMIN_DECLARED_LAYOUT_H_
#define SLOTMESH_ADMIN_DECLARED_LAYOUT_H_

#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "admin/declared/declaration.h"
#include "admin/declared/layout_step.h"
#include "admin/view/cluster_view.h"

namespace slotmesh::admin {

class LayoutPlanner {
 public:
  // A new member waits this long for others with which it can build a shard.
  static constexpr absl::Duration kSpareWait = absl::Seconds(5);
  // A leaving member redirects clients for this long after the last change of a slot's primary.
  static constexpr absl::Duration kRedirectTime = absl::Seconds(3);

  // `may_form` is true if FormingMachine has just returned kForm. Without it, a cluster that has no
  // slots gets none. REQUIRES: the view is that of the ledger's leader.
  LayoutStep Step(const Declaration& declared, const ClusterView& view, bool may_form,
                  absl::Time now);

 private:
  void Observe(const slots::SlotMap& map, absl::Time now);

  std::vector<slots::NodeId> members_;  // Sorted.
  absl::Time joined_at_ = absl::InfinitePast();
  std::vector<std::pair<slots::NodeId, int>> owners_;  // Each primary with its number of slots.
  absl::Time owners_since_ = absl::InfinitePast();
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DECLARED_LAYOUT_H_
