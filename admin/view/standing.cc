#include "admin/view/standing.h"

#include <algorithm>
#include <optional>

namespace slotmesh::admin {
namespace {

History HistoryOf(const ClusterView& view) {
  const size_t members = view.map->data().nodes.size();
  const int assigned = view.map->assigned_slots();
  // A node that is alone claims the slots of the keys in its files, which makes it no cluster.
  if (assigned == slots::kSlotCount || (assigned > 0 && members > 1)) return History::kFormed;
  const std::optional<HealthReport>& own = view.StateOf(view.myself).report;
  if (members == 0 || !own.has_value() || own->Has(Symptom::kLoading)) return History::kUnknown;
  return assigned > 0 || own->keys > 0 ? History::kOwnData : History::kFresh;
}

absl::Duration PrimariesHeardWithin(const ClusterView& view) {
  absl::Duration longest;
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    if (shard.slots.empty()) continue;
    const NodeState& primary = view.StateOf(shard.primary);
    // A restarted primary may have lost its data, until it has resumed its shard.
    if (primary.health == NodeHealth::kFailed || primary.boot != shard.primary_boot)
      return absl::InfiniteDuration();
    longest = std::max(longest, primary.heard_ago);
  }
  return longest;
}

}  // namespace

Standing StandingOf(const ClusterView& view) {
  return {.hostname = view.own_info.hostname,
          .history = HistoryOf(view),
          .log = view.map->version().log,
          .decides = view.ledger.has_majority && !view.remembered && !view.ledger.missing &&
                     !view.ledger.sealed,
          .arbiter = view.own_info.arbiter,
          .primaries_heard_within = PrimariesHeardWithin(view),
          .removed_while_down = view.removed_while_down};
}

}  // namespace slotmesh::admin
