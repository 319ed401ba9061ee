#include "admin/operations/copy_guard.h"

#include "admin/diagnosis/shard_health.h"
#include "admin/operations/operation.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// Another process than `boot` may have started without the data. Zero stands for an unknown boot.
bool StillRuns(ClusterControl& control, const slots::NodeId& member, slots::BootId boot) {
  const absl::StatusOr<Holdings> holdings = control.HoldingsOf(member);
  if (!holdings.ok()) return absl::IsUnimplemented(holdings.status());
  return boot == 0 || holdings->boot == 0 || holdings->boot == boot;
}

}  // namespace

absl::Status GuardLastCopy(ClusterControl& control, const ClusterView& view,
                           const slots::NodeId& leaving) {
  const slots::ShardInfo* const shard = view.map->ShardOf(leaving);
  if (shard == nullptr || shard->slots.empty() || shard->primary.is_zero() ||
      shard->primary == leaving || view.StateOf(leaving).health == NodeHealth::kFailed) {
    return absl::OkStatus();
  }
  if (StillRuns(control, shard->primary, shard->primary_boot)) return absl::OkStatus();
  for (const slots::NodeId& id : shard->replicas) {
    if (id != leaving && HasReachableCopy(view, id) &&
        StillRuns(control, id, view.StateOf(id).boot))
      return absl::OkStatus();
  }
  // The view may not show a copy that the replica has just taken.
  if (!HasReachableCopy(view, leaving) &&
      control.HoldingsOf(leaving).value_or(Holdings()).keys == 0)
    return absl::OkStatus();
  return absl::FailedPreconditionError(
      StrCat(AddressOf(*view.map->FindNode(leaving)),
             " may have the only copy of its shard, because its primary ",
             PrimaryAddress(*view.map, shard->id),
             " does not answer or has just restarted; slotmesh check shows what to do"));
}

}  // namespace slotmesh::admin
