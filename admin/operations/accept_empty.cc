#include "admin/operations/accept_empty.h"

#include "admin/diagnosis/shard_health.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// With the wait for the replicas' reports, this stays below the tool's default timeout of 10 s.
constexpr absl::Duration kResumeTimeout = absl::Seconds(6);

}  // namespace

absl::StatusOr<AcceptedEmpty> AcceptEmpty(ClusterControl& control,
                                          const OperationEnvironment& environment) {
  ASSIGN_OR_RETURN(const ClusterView before, control.View());
  const bool accepts_loss = environment.accepted.Has(Loss::kLastCopy);
  ASSIGN_OR_RETURN(const slots::NodeId successor, control.AcceptEmpty(accepts_loss, kStepTimeout));
  // A node that has reached no majority since its start does not know yet whether it lacks data.
  if (!before.remembered && !Shows(before, before.myself, Symptom::kDataMissing))
    return AcceptedEmpty{.successor = successor, .lacked_nothing = successor.is_zero()};
  slots::NodeId primary;
  const auto serves = [&](const ClusterView& view) {
    const slots::ShardInfo* const shard = view.map->ShardOf(view.myself);
    if (view.remembered || shard == nullptr) return false;
    primary = shard->primary;
    return HealthOfPrimary(view, *shard) == PrimaryHealth::kServing &&
           !Shows(view, primary, Symptom::kDataMissing);
  };
  const absl::Status served = AwaitEffect(control, environment, "", serves, kResumeTimeout);
  if (absl::IsDeadlineExceeded(served)) {
    return absl::FailedPreconditionError(
        "the node's shard does not serve yet; slotmesh check shows what it waits for");
  }
  RETURN_IF_ERROR(served);
  return AcceptedEmpty{.successor = primary == before.myself ? successor : primary};
}

}  // namespace slotmesh::admin
