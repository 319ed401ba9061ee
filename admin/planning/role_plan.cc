#include "admin/planning/role_plan.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "admin/planning/primary_balance.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// The mean number of copies of the shards with slots. A half rounds down, so that one lent member
// does not change it. A shard's only replica is never extra.
size_t UsualCopies(const RoleLayout& layout) {
  size_t shards = 0;
  size_t copies = 0;
  for (const ShardMembers& shard : layout.shards) {
    if (!shard.has_slots) continue;
    ++shards;
    copies += shard.members.size();
  }
  return copies == shards ? 1 : std::max<size_t>(2, (2 * copies + shards - 1) / (2 * shards));
}

class RolePlanner {
 public:
  RolePlanner(RoleLayout layout, const RoleGoal& goal) : layout_(std::move(layout)), goal_(goal) {
    const size_t usual = UsualCopies(layout_);
    for (const ShardMembers& shard : layout_.shards)
      wanted_.push_back(shard.has_slots ? usual : shard.members.size());
    if (goal.replicas.has_value()) WantShardsOf(*goal.replicas + 1);
  }

  RolePlan Run() && {
    while (FillOneShard()) {
    }
    PlaceLeftOvers();
    while (ExchangeOncePerShard()) {
    }
    EvenOutPrimaries();
    RolePlan plan{.result = std::move(layout_)};
    for (const std::optional<RoleStep>& step : steps_) {
      if (step.has_value()) plan.steps.push_back(*step);
    }
    return plan;
  }

 private:
  using Side = Exchange::Side;

  size_t shard_count() const { return layout_.shards.size(); }
  size_t SizeOf(size_t shard) const { return layout_.shards[shard].members.size(); }
  size_t PrimaryOf(size_t shard) const { return layout_.shards[shard].members.front(); }
  bool HasSlots(size_t shard) const { return layout_.shards[shard].has_slots; }
  bool CanLend(size_t shard) const {
    return SizeOf(shard) > (HasSlots(shard) ? wanted_[shard] : 0);
  }

  // The largest shards without slots become the new shards. The others are dissolved.
  void WantShardsOf(size_t copies) {
    int64_t left = 0;
    std::vector<size_t> empty;
    for (size_t i = 0; i < shard_count(); ++i) {
      wanted_[i] = HasSlots(i) ? std::max(copies, std::min(SizeOf(i), wanted_[i])) : 0;
      left += static_cast<int64_t>(SizeOf(i)) - static_cast<int64_t>(wanted_[i]);
      if (!HasSlots(i) && !layout_.places[PrimaryOf(i)].standby) empty.push_back(i);
    }
    std::ranges::stable_sort(empty, std::greater<>(), [&](size_t shard) { return SizeOf(shard); });
    for (const size_t shard : empty) {
      left -= static_cast<int64_t>(copies);
      if (left >= 0) wanted_[shard] = copies;
    }
  }

  void Promote(size_t shard, size_t replica) {
    std::vector<size_t>& members = layout_.shards[shard].members;
    steps_.emplace_back(RoleStep{RoleStep::Kind::kPromote, replica, members.front()});
    revocable_.erase(replica);
    std::iter_swap(members.begin(), std::ranges::find(members, replica));
  }

  // REQUIRES: RoleLayout::CanLeave().
  void Move(const Side& from, size_t to) {
    const std::optional<size_t> successor = layout_.SuccessorIn(from.shard);
    if (from.member == PrimaryOf(from.shard) && successor.has_value())
      Promote(from.shard, *successor);
    bool is_alone = SizeOf(from.shard) == 1;
    if (const auto detour = revocable_.extract(from.member)) {
      steps_[detour.mapped()].reset();
      is_alone = true;
    }
    if (SizeOf(to) > 0) {
      if (is_alone && !HasSlots(to)) revocable_[from.member] = steps_.size();
      steps_.emplace_back(RoleStep{RoleStep::Kind::kReplicate, from.member, PrimaryOf(to)});
    } else if (!is_alone) {
      steps_.emplace_back(RoleStep{RoleStep::Kind::kDetach, from.member, PrimaryOf(from.shard)});
    }
    std::erase(layout_.shards[from.shard].members, from.member);
    layout_.shards[to].members.push_back(from.member);
  }

  // The surplus member whose move to `target` raises the risk least.
  std::optional<Side> BestSurplusFor(size_t target) const {
    const std::vector<Place> copies = layout_.PlacesOf(target);
    std::optional<Side> best;
    std::tuple<Risk, bool, bool> lowest;
    for (size_t shard = 0; shard < shard_count(); ++shard) {
      for (size_t i = 0; i < SizeOf(shard) && SizeOf(shard) > wanted_[shard]; ++i) {
        const size_t member = layout_.shards[shard].members[i];
        const Place& place = layout_.places[member];
        std::vector<Place> rest = layout_.PlacesOf(shard);
        rest.erase(rest.begin() + static_cast<ptrdiff_t>(i));
        const std::tuple cost(AddedRisk(copies, place) - AddedRisk(rest, place), HasSlots(shard),
                              i == 0);
        if (!layout_.CanLeave(shard, member) || (best.has_value() && cost >= lowest)) continue;
        best = Side{shard, member};
        lowest = cost;
      }
    }
    return best;
  }

  // Shards with slots come first, and among them those with the fewest copies.
  bool FillOneShard() {
    const auto rank = [&](size_t shard) { return std::pair(!HasSlots(shard), SizeOf(shard)); };
    std::optional<size_t> target;
    for (size_t i = 0; i < shard_count(); ++i) {
      if (SizeOf(i) < wanted_[i] && (!target.has_value() || rank(i) < rank(*target))) target = i;
    }
    if (!target.has_value()) return false;
    const std::optional<Side> surplus = BestSurplusFor(*target);
    if (surplus.has_value()) Move(*surplus, *target);
    return surplus.has_value();
  }

  // A left-over primary would get slots without having a replica, so it becomes an extra replica.
  void PlaceLeftOvers() {
    for (size_t from = 0; from < shard_count(); ++from) {
      while (wanted_[from] == 0 && SizeOf(from) > 0) {
        const size_t member = layout_.shards[from].members.back();
        std::vector<std::tuple<size_t, Risk, size_t>> targets;
        for (size_t to = 0; to < shard_count(); ++to) {
          if (wanted_[to] == 0) continue;
          targets.emplace_back(SizeOf(to), AddedRisk(layout_.PlacesOf(to), layout_.places[member]),
                               to);
        }
        if (targets.empty()) return;
        Move({from, member}, std::get<2>(std::ranges::min(targets)));
      }
    }
  }

  // A shard without slots is preferred, because its member returns without a copy of any data.
  std::optional<size_t> FindLender() const {
    std::optional<size_t> lender;
    for (size_t i = 0; i < shard_count(); ++i) {
      if (CanLend(i) && (!lender.has_value() || !HasSlots(i))) lender = i;
    }
    return lender;
  }

  // The first shard loses its member before it gains the other. If it cannot spare one, a free
  // member stands in for it meanwhile.
  void Perform(Exchange exchange, std::optional<size_t> lender) {
    auto& [first, second, gain] = exchange;
    if (HasSlots(first.shard) && CanLend(second.shard)) std::swap(first, second);
    if (CanLend(first.shard)) lender.reset();
    const size_t stand_in = lender.has_value() ? layout_.shards[*lender].members.back() : 0;
    if (lender.has_value()) Move({*lender, stand_in}, first.shard);
    Move(first, second.shard);
    Move(second, first.shard);
    if (lender.has_value()) Move({first.shard, stand_in}, *lender);
  }

  // Each exchange lowers the total risk, so the passes end.
  bool ExchangeOncePerShard() {
    const std::optional<size_t> lender = FindLender();
    if (!lender.has_value() && !goal_.allows_fewer_copies) return false;
    bool changed = false;
    for (size_t shard = 0; shard < shard_count(); ++shard) {
      const std::optional<Exchange> exchange = layout_.BestExchange(shard);
      if (!exchange.has_value()) continue;
      Perform(*exchange, lender);
      changed = true;
    }
    return changed;
  }

  // The chains run on a copy, so that a shard hands over at most once.
  void EvenOutPrimaries() {
    RoleLayout even = layout_;
    for (ShardMembers& shard : even.shards)
      shard.keeps_primary |= shard.has_slots && !goal_.evens_all_primaries;
    std::vector<size_t> changed;
    for (auto chain = FindEveningChain(even); !chain.empty(); chain = FindEveningChain(even)) {
      for (const auto& [shard, replica] : chain) {
        std::vector<size_t>& members = even.shards[shard].members;
        std::iter_swap(members.begin(), std::ranges::find(members, replica));
        changed.push_back(shard);
      }
    }
    for (const size_t shard : changed) {
      const size_t primary = even.shards[shard].members.front();
      if (primary != PrimaryOf(shard)) Promote(shard, primary);
    }
  }

  RoleLayout layout_;
  const RoleGoal goal_;
  std::vector<size_t> wanted_;                  // The number of copies of each shard.
  std::vector<std::optional<RoleStep>> steps_;  // Absent if a later step has made it needless.
  // The step by which a lone member has joined a shard without slots. A further move replaces it.
  std::map<size_t, size_t> revocable_;
};

// Spreads the primaries over machines and zones. Returns them as indexes of `nodes`.
std::vector<size_t> ChooseFirstPrimaries(const std::vector<Founder>& nodes, size_t count) {
  std::vector<size_t> chosen;
  std::map<size_t, Risk> candidates;  // Each with its risk beside the chosen ones.
  for (size_t i = 0; i < nodes.size(); ++i) candidates[i] = 0;
  while (chosen.size() < count) {
    const auto best = std::ranges::min_element(candidates, {}, [&](const auto& candidate) {
      const Founder& node = nodes[candidate.first];
      return std::tuple(!node.has_data, node.place.standby, candidate.second);
    });
    chosen.push_back(best->first);
    candidates.erase(best);
    for (auto& [i, risk] : candidates)
      risk += RiskOfPair(nodes[i].place, nodes[chosen.back()].place);
  }
  return chosen;
}

}  // namespace

RolePlan PlanRoles(RoleLayout layout, const RoleGoal& goal) {
  return RolePlanner(std::move(layout), goal).Run();
}

bool HasFreeMember(const RoleLayout& layout) {
  const size_t usual = UsualCopies(layout);
  return std::ranges::any_of(layout.shards, [&](const ShardMembers& shard) {
    return shard.members.size() > (shard.has_slots ? usual : 0);
  });
}

absl::StatusOr<std::vector<ShardMembers>> PlanFirstRoles(const std::vector<Founder>& nodes,
                                                         int replicas) {
  const size_t count = replicas < 0 ? 0 : nodes.size() / (static_cast<size_t>(replicas) + 1);
  if (count == 0) {
    return absl::InvalidArgumentError(
        StrCat(nodes.size(), nodes.size() == 1 ? " node is" : " nodes are",
               " not enough for a primary with ", Counted(replicas, "replica")));
  }
  const auto with_data = std::ranges::count(nodes, true, &Founder::has_data);
  if (std::cmp_greater(with_data, count)) {
    return absl::InvalidArgumentError(StrCat(
        with_data, " nodes own slots, but ", nodes.size(), " nodes with ",
        Counted(replicas, "replica"), " for each primary make only ", count,
        count == 1 ? " primary" : " primaries", ": add empty nodes, or ask for fewer replicas"));
  }
  RoleLayout layout;
  const std::vector<size_t> primaries = ChooseFirstPrimaries(nodes, count);
  for (const size_t i : primaries)
    layout.shards.push_back(
        {.members = {i}, .has_slots = true, .keeps_primary = nodes[i].has_data});
  for (size_t i = 0; i < nodes.size(); ++i) {
    layout.places.push_back(nodes[i].place);
    if (!std::ranges::contains(primaries, i)) layout.shards.push_back({.members = {i}});
  }
  // No replica has a copy yet, so only the result counts.
  layout = PlanRoles(std::move(layout), {.replicas = replicas, .allows_fewer_copies = true}).result;
  layout.shards.resize(count);
  return layout.shards;
}

}  // namespace slotmesh::admin
