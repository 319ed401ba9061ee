#include "admin/operations/stranded_guard.h"

#include <string>

#include "absl/functional/function_ref.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// The slots whose stranded keys the shard loses. A primary without slots may become a replica.
slots::SlotSet SlotsAtRisk(const Plan& plan, const slots::ShardInfo& shard) {
  slots::SlotSet received;
  slots::SlotSet kept = shard.slots;
  for (const Move& move : plan) {
    if (move.to == shard.id) received |= move.slots;
    if (move.from == shard.id) kept -= move.slots;
  }
  return kept.empty() && received.empty() && !shard.slots.empty() ? slots::SlotSet::All()
                                                                  : received;
}

absl::Status GuardShards(ClusterControl& control, const OperationEnvironment& environment,
                         absl::FunctionRef<slots::SlotSet(const slots::ShardInfo&)> at_risk) {
  ASSIGN_OR_RETURN(const ClusterView view, control.View());
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    if (!Shows(view, shard.primary, Symptom::kKeysStranded)) continue;
    slots::SlotSet lost = at_risk(shard);
    if (lost.empty()) continue;
    ASSIGN_OR_RETURN(const Holdings holdings, control.HoldingsOf(shard.primary));
    lost &= holdings.stranded_slots;
    if (lost.empty()) continue;
    const std::string name = PrimaryAddress(*view.map, shard.id);
    const std::string harm = StrCat("this change can delete the stranded keys of ",
                                    Counted(lost.count(), "slot"), " on ", name);
    RETURN_IF_ERROR(environment.Permit(
        Loss::kStrandedKeys, harm,
        StrCat("To keep the keys, run slotmesh recover-keys ", name, " first; to delete them")));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status GuardStrandedKeys(ClusterControl& control, const OperationEnvironment& environment,
                               const Plan& plan) {
  return GuardShards(control, environment,
                     [&](const slots::ShardInfo& shard) { return SlotsAtRisk(plan, shard); });
}

absl::Status GuardStrandedKeys(ClusterControl& control, const OperationEnvironment& environment,
                               const slots::ShardInfo& leaving) {
  return GuardShards(control, environment, [&](const slots::ShardInfo& shard) {
    return shard.id == leaving.id ? slots::SlotSet::All() : slots::SlotSet();
  });
}

}  // namespace slotmesh::admin
