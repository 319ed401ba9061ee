#include "admin/view/standing.h"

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

}  // namespace

Standing StandingOf(const ClusterView& view) {
  return {.hostname = view.own_info.hostname,
          .history = HistoryOf(view),
          .log = view.map->version().log,
          .decides = view.ledger.has_majority && !view.remembered && !view.ledger.missing &&
                     !view.ledger.sealed,
          .arbiter = view.own_info.arbiter};
}

}  // namespace slotmesh::admin
