#include "admin/operations/copy_guard.h"

#include <algorithm>
#include <string>

#include "admin/diagnosis/shard_health.h"
#include "admin/view/stand_in.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

bool IsLastCopy(ClusterControl& control, const ClusterView& view, const slots::ShardInfo& shard,
                const slots::NodeId& leaving) {
  uint64_t offset = view.StateOf(leaving).replication_offset;
  const auto stands_in = [&](const slots::NodeId& id) {
    if (id == leaving || view.StateOf(id).health == NodeHealth::kFailed) return false;
    const bool is_primary = id == shard.primary;
    const slots::BootId boot = is_primary ? shard.primary_boot : view.StateOf(id).boot;
    return CanStandIn(control.HoldingsOf(id), {shard.id, offset, boot, is_primary});
  };
  if (stands_in(shard.primary)) return false;
  // The view may not show the latest data of the replica.
  const absl::StatusOr<Holdings> own = control.HoldingsOf(leaving);
  if (own.ok() && own->keys == 0) return false;
  if (own.ok() && own->copy.has_value()) {
    if (own->copy->state == CopyState::kNone) return false;
    offset = own->copy->offset;
  }
  return std::ranges::none_of(shard.replicas, stands_in);
}

// `next` is the shard that the member is to join, or zero.
absl::Status CheckMayLeave(ClusterControl& control, const OperationEnvironment& environment,
                           const slots::NodeId& member, const slots::ShardId& next) {
  ASSIGN_OR_RETURN(const ClusterView view, control.View());
  const slots::ShardInfo* const shard = view.map->ShardOf(member);
  // The ledger refuses to take a primary from its slots. A failed replica keeps its files.
  if (shard == nullptr || shard->id == next || shard->slots.empty() || shard->primary.is_zero() ||
      shard->primary == member || view.StateOf(member).health == NodeHealth::kFailed ||
      !IsLastCopy(control, view, *shard, member)) {
    return absl::OkStatus();
  }
  const std::string name = AddressOf(*view.map->FindNode(member));
  const std::string why =
      HealthOfPrimary(view, *shard) == PrimaryHealth::kServing
          ? PrimaryAddress(*view.map, shard->id) + " does not answer or has just restarted"
          : WhyNotServing(view, *shard);
  // The view's number may be from before the latest writes.
  const absl::StatusOr<Holdings> own = control.HoldingsOf(member);
  const std::string keys = own.ok() ? Counted(own->keys, "key") : DescribeKeys(view, *shard);
  return environment.Permit(Loss::kLastCopy,
                            StrCat(name, " may have the only copy of the latest writes to ", keys,
                                   ", because its primary ", why),
                            "To keep them, follow slotmesh check; to give them up");
}

}  // namespace

absl::Status GuardedForget(ClusterControl& control, const OperationEnvironment& environment,
                           const slots::NodeId& member) {
  RETURN_IF_ERROR(CheckMayLeave(control, environment, member, /*next=*/{}));
  return control.Forget(member, kStepTimeout);
}

absl::Status GuardedAssign(ClusterControl& control, const OperationEnvironment& environment,
                           const slots::NodeId& member, const slots::ShardId& shard) {
  RETURN_IF_ERROR(CheckMayLeave(control, environment, member, shard));
  return control.AssignReplicas({{member, shard}}, kStepTimeout);
}

absl::Status GuardedDetach(ClusterControl& control, const OperationEnvironment& environment,
                           const slots::NodeInfo& member) {
  RETURN_IF_ERROR(CheckMayLeave(control, environment, member.id, /*next=*/{}));
  return control.DetachMember(member);
}

}  // namespace slotmesh::admin
