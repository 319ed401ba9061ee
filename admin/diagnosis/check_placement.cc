// Findings about shards whose copies would be lost together.
#include <algorithm>
#include <optional>
#include <set>

#include "admin/diagnosis/check_parts.h"
#include "admin/view/ownership_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::check {
namespace {

using slots::NodeId;
using slots::ShardInfo;

// Returns the name of a member's host or zone. Empty if it is unknown.
using PlaceOf = std::string (*)(const ClusterView&, const NodeId&);

// Containers have addresses of their own, and name their host with cluster-machine.
std::string HostOfMember(const ClusterView& view, const NodeId& id) {
  const std::optional<HealthReport>& report = view.StateOf(id).report;
  if (!report.has_value()) return "";
  return report->machine != 0 ? StrCat("machine ", report->machine) : view.map->FindNode(id)->ip;
}

std::string ZoneOfMember(const ClusterView& view, const NodeId& id) {
  return view.map->FindNode(id)->zone;
}

// A cluster whose data is all in one place is taken to be designed that way.
bool SpansPlaces(const ClusterView& view, PlaceOf place_of) {
  std::set<std::string> places;
  for (const slots::NodeInfo& node : view.map->data().nodes) {
    if (!node.arbiter) places.insert(place_of(view, node.id));
  }
  places.erase("");
  return places.size() > 1;
}

bool SharesOnePlace(const ClusterView& view, const ShardInfo& shard, PlaceOf place_of) {
  const std::string place = place_of(view, shard.primary);
  return !place.empty() && std::ranges::all_of(shard.replicas, [&](const NodeId& replica) {
    return place_of(view, replica) == place;
  });
}

}  // namespace

void CheckPlacement(const ClusterView& view, Findings* out) {
  const bool hosts = SpansPlaces(view, &HostOfMember);
  const bool zones = SpansPlaces(view, &ZoneOfMember);
  for (const ShardInfo& shard : view.map->data().shards) {
    if (shard.slots.empty() || shard.primary.is_zero() || shard.replicas.empty()) continue;
    const bool one_host = hosts && SharesOnePlace(view, shard, &HostOfMember);
    if (!one_host && !(zones && SharesOnePlace(view, shard, &ZoneOfMember))) continue;
    std::vector<NodeId> copies = shard.replicas;
    copies.push_back(shard.primary);
    const std::string_view kind = one_host ? "host" : "zone";
    out->push_back({.severity = Severity::kWarning,
                    .state = State::kCopiesTogether,
                    .node = shard.primary,
                    .cause = StrCat(Addresses(view, copies),
                                    " are all copies of their shard, and share one ", kind),
                    .consequence = StrCat("The loss of that ", kind, " leaves no copy of ",
                                          NameOwned(view, shard.slots), "."),
                    .advice = StrCat("Start an empty node NEW ", one_host ? "on" : "in",
                                     " another ", kind, ", and run ",
                                     Slotmesh(view, "add-node NEW --replica-of", shard.primary))});
  }
}

}  // namespace slotmesh::admin::check
