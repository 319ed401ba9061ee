// Findings about copies that would be lost together, and about primaries in the wrong place.
#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/diagnosis/check_parts.h"
#include "admin/planning/primary_balance.h"
#include "admin/planning/role_plan.h"
#include "admin/view/ownership_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::check {
namespace {

// A search for an exchange takes linear time, and the engine thread runs the diagnosis.
constexpr int kExchangeSearchesMax = 8;

// Only a member's report tells whether it has a cluster-machine.
bool AllHaveReported(const ClusterView& view, const std::vector<slots::NodeId>& members) {
  return std::ranges::all_of(members,
                             [&](const auto& id) { return view.StateOf(id).report.has_value(); });
}

// A cluster whose data is all in one place is taken to be designed that way.
template <typename Field>
bool SpansSeveral(const ClusterView& view, const RoleLayout& layout, Field Place::*field) {
  std::set<Field> seen;
  for (size_t i = 0; i < layout.places.size() && seen.size() < 2; ++i) {
    const slots::NodeInfo& node = view.map->data().nodes[i];
    const Field value = layout.places[i].*field;
    if (value != 0 && !node.arbiter && view.StateOf(node.id).report.has_value()) seen.insert(value);
  }
  return seen.size() > 1;
}

template <typename Field>
bool ShareOne(const std::vector<Place>& copies, Field Place::*field) {
  const Field first = copies.front().*field;
  return first != 0 && std::ranges::count(copies, first, field) == std::ssize(copies);
}

// `copies` has the primary first.
Finding CopiesTogether(const ClusterView& view, const std::vector<slots::NodeId>& copies,
                       bool one_machine) {
  const std::string_view kind = one_machine ? "machine" : "zone";
  return {
      .severity = Severity::kWarning,
      .state = State::kCopiesTogether,
      .node = copies.front(),
      .cause =
          StrCat(Addresses(view, copies), " are all copies of their shard, and share one ", kind),
      .consequence = StrCat("The loss of that ", kind, " leaves no copy of ",
                            NameOwned(view, view.map->ShardOf(copies.front())->slots), "."),
      .advice = StrCat("Start an empty node NEW ", one_machine ? "on" : "in", " another ", kind,
                       ", and run ", Slotmesh(view, "add-node NEW --replica-of", copies.front()))};
}

void AdviseExchange(const ClusterView& view, bool has_free_member, Finding* finding) {
  finding->advice = has_free_member ? "Let replicas change places"
                                    : "Add an empty node first, or accept that a shard lacks one "
                                      "copy while replicas change places";
  finding->command = Slotmesh(
      view, has_free_member ? "rebalance --roles" : "rebalance --roles --allow-fewer-copies");
}

void CheckCopiesApart(const ClusterView& view, const RoleLayout& layout, Findings* out) {
  const bool machines = SpansSeveral(view, layout, &Place::machine);
  const bool zones = SpansSeveral(view, layout, &Place::zone);
  if (!machines && !zones) return;
  const bool has_free_member = HasFreeMember(layout);
  bool helps = false;  // The last search stands for the shards after it.
  int searches = 0;
  for (size_t i = 0; i < layout.shards.size(); ++i) {
    if (!layout.shards[i].has_slots || layout.shards[i].members.size() < 2) continue;
    const std::vector<Place> places = layout.PlacesOf(i);
    std::vector<slots::NodeId> copies;
    for (const size_t member : layout.shards[i].members)
      copies.push_back(view.map->data().nodes[member].id);
    const bool one_machine =
        machines && ShareOne(places, &Place::machine) && AllHaveReported(view, copies);
    if (!one_machine && !(zones && ShareOne(places, &Place::zone))) continue;
    out->push_back(CopiesTogether(view, copies, one_machine));
    if (++searches <= kExchangeSearchesMax) helps = layout.BestExchange(i).has_value();
    if (helps) AdviseExchange(view, has_free_member, &out->back());
  }
}

// No hand-over is advised while a member is down.
void CheckPrimariesEven(const ClusterView& view, const RoleLayout& layout, Findings* out) {
  const std::vector<slots::NodeInfo>& nodes = view.map->data().nodes;
  const std::vector<HandOverTo> chain = FindEveningChain(layout);
  const auto is_ready = [&](const slots::NodeInfo& node) {
    return node.arbiter || (IsOnline(view, node.id) && view.StateOf(node.id).report.has_value());
  };
  if (chain.empty() || !std::ranges::all_of(nodes, is_ready)) return;
  const auto primaries_beside = [&](size_t member) {
    return std::ranges::count(
        layout.shards, layout.places[member].machine,
        [&](const ShardMembers& shard) { return layout.places[shard.members.front()].machine; });
  };
  const size_t full = layout.shards[chain.back().shard].members.front();
  const size_t empty = chain.front().replica;
  out->push_back({.state = State::kPrimariesUneven,
                  .cause = StrCat("the machine of ", Address(view, nodes[full].id), " has ",
                                  primaries_beside(full), " of the primaries, and that of ",
                                  Address(view, nodes[empty].id), " has ", primaries_beside(empty)),
                  .consequence = "The first machine serves more than its share of the requests.",
                  .advice = "Let replicas take over",
                  .command = Slotmesh(view, "rebalance --roles")});
}

// A shard whose members all have the directive is taken to be designed for manual failovers.
void CheckStandby(const ClusterView& view, const slots::ShardInfo& shard, Findings* out) {
  const auto is_standby = [&](const slots::NodeId& id) {
    return view.map->FindNode(id)->labels.no_failover;
  };
  if (shard.slots.empty() || shard.primary.is_zero() || !IsOnline(view, shard.primary)) return;
  if (!is_standby(shard.primary) || std::ranges::all_of(shard.replicas, is_standby)) return;
  Finding finding{
      .severity = Severity::kWarning,
      .state = State::kStandbyIsPrimary,
      .node = shard.primary,
      .cause = StrCat(Address(view, shard.primary),
                      " is a primary, although cluster-replica-no-failover makes it a standby"),
      .consequence =
          "The shard may be served from the wrong site, and its next failover leaves that site.",
      .advice = "If slotmesh failover --to-zone was interrupted, repeat it."};
  const auto successor = std::ranges::find_if(shard.replicas, [&](const slots::NodeId& id) {
    return !is_standby(id) && IsOnline(view, id) && view.LinkOf(id) == LinkState::kUp &&
           !view.LacksSyncedWrites(shard, id) && view.StateOf(id).lacked_modules.empty();
  });
  if (successor == shard.replicas.end()) {
    finding.advice += " Otherwise promote a regular replica once it has caught up.";
  } else {
    finding.advice += " Otherwise hand the shard back";
    finding.command = Slotmesh(view, "failover", *successor, "--promote");
  }
  out->push_back(std::move(finding));
}

}  // namespace

void CheckPlacement(const ClusterView& view, Findings* out) {
  const RoleLayout layout = RoleLayout::Of(view);
  CheckCopiesApart(view, layout, out);
  CheckPrimariesEven(view, layout, out);
  for (const slots::ShardInfo& shard : view.map->data().shards) CheckStandby(view, shard, out);
}

}  // namespace slotmesh::admin::check
