#include "admin/operations/recover_quorum.h"

#include <algorithm>

#include "slots/base/status_macros.h"

namespace slotmesh::admin {

absl::Status RecoverQuorumForAll(ClusterControl& control, const OperationEnvironment& environment) {
  ASSIGN_OR_RETURN(const ClusterView before, control.View());
  RETURN_IF_ERROR(control.RecoverQuorum(kStepTimeout));
  // Once this node follows, it hears only the new generation. Earlier reports may be of the old
  // one.
  absl::Time followed = absl::InfiniteFuture();
  const auto all_follow = [&](const ClusterView& view) {
    if (!view.ledger.has_majority ||
        view.map->version().generation <= before.map->version().generation) {
      return false;
    }
    followed = std::min(followed, environment.now());
    return std::ranges::all_of(view.nodes, [&](const NodeState& member) {
      const bool survives = member.health == NodeHealth::kOnline &&
                            before.StateOf(member.id).health == NodeHealth::kOnline;
      return !survives || (member.heard_ago <= environment.now() - followed &&
                           member.report.has_value() && member.report->Has(Symptom::kHasMajority));
    });
  };
  AwaitEffect(control, environment, "the recovery", all_follow, kSurvivorsTimeout).IgnoreError();
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
