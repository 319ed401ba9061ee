#include "admin/planning/plan.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <numeric>
#include <utility>

#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using slots::kSlotCount;
using slots::ShardId;
using slots::ShardInfo;
using slots::Slot;
using slots::SlotMap;
using slots::SlotSet;

// Shares of `total` in proportion to `weights`: whole numbers that add up to it (largest remainders
// first, then the order given).
std::vector<int> Apportion(int total, const std::vector<double>& weights) {
  const double sum = std::accumulate(weights.begin(), weights.end(), 0.0);
  std::vector<int> shares(weights.size());
  std::vector<std::pair<double, size_t>> remainders;
  int given = 0;
  for (size_t i = 0; i < weights.size(); ++i) {
    const double exact = total * weights[i] / sum;
    shares[i] = static_cast<int>(std::floor(exact + 1e-9));
    given += shares[i];
    remainders.emplace_back(exact - shares[i], i);
  }
  std::stable_sort(remainders.begin(), remainders.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  for (size_t i = 0; given < total; ++i, ++given)
    ++shares[remainders[i % remainders.size()].second];
  return shares;
}

// Takes the `count` highest slots out of *slots.
SlotSet TakeHighest(SlotSet* slots, int count) {
  SlotSet taken;
  const std::vector<slots::SlotRange> ranges = slots->Ranges();
  for (auto range = ranges.rbegin(); range != ranges.rend() && count > 0; ++range) {
    const int take = std::min(count, range->size());
    taken.AddRange(static_cast<Slot>(range->last - take + 1), range->last);
    count -= take;
  }
  CHECK_EQ(count, 0);
  *slots -= taken;
  return taken;
}

SlotSet TakeLowest(SlotSet* slots, int count) {
  SlotSet kept = TakeHighest(slots, slots->count() - count);
  return std::exchange(*slots, std::move(kept));
}

struct Account {
  ShardId shard;
  SlotSet slots;
  int want = 0;
  int surplus() const { return slots.count() - want; }
};

// Moves from those above what they want to those below: the greatest surplus meets the greatest
// need, so that few moves arise.
Plan Settle(std::vector<Account> accounts) {
  Plan plan;
  for (;;) {
    const auto by_surplus = [](const Account& a, const Account& b) {
      return a.surplus() < b.surplus();
    };
    const auto [needy, rich] = std::minmax_element(accounts.begin(), accounts.end(), by_surplus);
    if (rich == accounts.end() || rich->surplus() <= 0 || needy->surplus() >= 0) return plan;
    SlotSet taken = TakeHighest(&rich->slots, std::min(rich->surplus(), -needy->surplus()));
    needy->slots |= taken;
    plan.push_back({rich->shard, needy->shard, taken});
  }
}

SlotSet Unowned(const SlotMap& map) {
  SlotSet unowned = SlotSet::Of(0, kSlotCount - 1);
  for (const ShardInfo& shard : map.data().shards) unowned -= shard.slots;
  return unowned;
}

// Gives the short runs of `*unowned` that lie between two slots of `*owned` to that set.
void FillShortGaps(SlotSet* owned, SlotSet* unowned) {
  for (const slots::SlotRange& gap : unowned->Ranges()) {
    if (gap.size() > kShortGapMax || gap.first == 0 || gap.last == kSlotCount - 1) continue;
    if (!owned->Contains(gap.first - 1) || !owned->Contains(gap.last + 1)) continue;
    owned->AddRange(gap.first, gap.last);
  }
  *unowned -= *owned;
}

// Shares out a run of slots without an owner. The neighbours take what they lack of their shares,
// each from its own end. The rest of a short run stays with a neighbour too. Returns the rest of a
// long run.
SlotSet GiveToNeighbours(const slots::SlotRange& gap, std::vector<Account>* accounts) {
  const auto owner_of = [&](int slot) -> Account* {
    if (slot < 0 || slot >= kSlotCount) return nullptr;
    const auto found = std::ranges::find_if(*accounts, [&](const Account& each) {
      return each.slots.Contains(static_cast<Slot>(slot));
    });
    return found == accounts->end() ? nullptr : &*found;
  };
  Account* const below = owner_of(gap.first - 1);
  Account* const above = owner_of(gap.last + 1);
  SlotSet rest = SlotSet::Of(gap.first, gap.last);
  const auto need_of = [&](const Account& each) {
    return std::clamp(-each.surplus(), 0, rest.count());
  };
  if (below != nullptr) below->slots |= TakeLowest(&rest, need_of(*below));
  if (above != nullptr) above->slots |= TakeHighest(&rest, need_of(*above));
  if (gap.size() > kShortGapMax) return rest;
  (below != nullptr ? below : above)->slots |= rest;
  return {};
}

// Adds `unowned` to the accounts. A slot goes to the shard that holds its keys or those of its
// neighbours, otherwise to a shard that has fewer than it wants.
// REQUIRES: the accounts want all of their slots and `unowned`.
Plan AssignUnowned(SlotSet unowned, const absl::flat_hash_map<ShardId, SlotSet>& held,
                   std::vector<Account>* accounts) {
  std::vector<SlotSet> given;
  for (const Account& account : *accounts) {
    const auto own = held.find(account.shard);
    given.push_back(own == held.end() ? SlotSet() : own->second & unowned);
    unowned -= given.back();
  }
  for (SlotSet& with_keys : given) FillShortGaps(&with_keys, &unowned);
  Plan plan;
  for (size_t i = 0; i < given.size(); ++i) {
    Account& account = (*accounts)[i];
    const int need = std::max(0, -account.surplus() - given[i].count());
    given[i] |= TakeHighest(&unowned, std::min(need, unowned.count()));
    account.slots |= given[i];
    if (!given[i].empty()) plan.push_back({ShardId(), account.shard, given[i]});
  }
  CHECK(unowned.empty());
  return plan;
}

// Gives all slots of `source` to the other shards that are up, starting with those that own least.
absl::StatusOr<Plan> Spread(const SlotMap& map, const Account& source, const DownShards& down) {
  if (source.slots.empty()) return Plan();
  std::vector<Account> accounts = {source};
  for (const ShardInfo& other : map.data().shards) {
    if (other.id == source.shard || other.primary.is_zero() || down.contains(other.id)) continue;
    const SlotSet owned = other.slots.HashSlots();
    accounts.push_back({other.id, owned, owned.count()});
  }
  if (accounts.size() < 2) return NoShardToTake("slots");
  for (int left = source.slots.count(); left > 0; --left) {
    auto least =
        std::min_element(accounts.begin() + 1, accounts.end(),
                         [](const Account& a, const Account& b) { return a.want < b.want; });
    ++least->want;
  }
  return Settle(std::move(accounts));
}

absl::Status UnknownShard(const ShardId& shard) {
  return absl::InvalidArgumentError(StrCat("no shard ", shard.ToHex(), " in this cluster"));
}

}  // namespace

int CountSlots(const Plan& plan) {
  int count = 0;
  for (const Move& move : plan) count += move.slots.HashSlots().count();
  return count;
}

int CountDatabases(const Plan& plan) {
  return static_cast<int>(
      std::ranges::count_if(plan, [](const Move& move) { return move.database.has_value(); }));
}

absl::Status NoShardToTake(std::string_view things) {
  return absl::FailedPreconditionError(
      StrCat("there is no other shard that is up and could take the ", things,
             ": add a node (slotmesh add-node), then run the command again"));
}

absl::StatusOr<std::vector<SlotSet>> PlanCreate(int primaries) {
  if (primaries < 1 || primaries > kSlotCount) {
    return absl::InvalidArgumentError(
        StrCat("a cluster has 1 to ", kSlotCount, " primaries, not ", primaries));
  }
  std::vector<SlotSet> parts;
  for (int64_t i = 0; i < primaries; ++i) {
    const int64_t first = i * kSlotCount / primaries;
    const int64_t last = (i + 1) * kSlotCount / primaries - 1;
    parts.push_back(SlotSet::Of(static_cast<Slot>(first), static_cast<Slot>(last)));
  }
  return parts;
}

absl::StatusOr<std::vector<SlotSet>> PlanCreateAround(const std::vector<SlotSet>& owned) {
  absl::StatusOr<std::vector<SlotSet>> parts = PlanCreate(static_cast<int>(owned.size()));
  if (!parts.ok()) return parts;
  std::vector<Account> accounts;
  SlotSet unowned = SlotSet::Of(0, kSlotCount - 1);
  for (size_t i = 0; i < owned.size(); ++i) {
    accounts.push_back({ShardId(), owned[i].HashSlots(), (*parts)[i].count()});
    unowned -= owned[i];
  }
  for (Account& account : accounts) FillShortGaps(&account.slots, &unowned);
  SlotSet rest;
  for (const slots::SlotRange& gap : unowned.Ranges()) rest |= GiveToNeighbours(gap, &accounts);
  for (size_t i = 0; i < owned.size(); ++i) {
    const int need = std::clamp(-accounts[i].surplus(), 0, rest.count());
    (*parts)[i] = (accounts[i].slots | TakeLowest(&rest, need)) - owned[i];
  }
  CHECK(rest.empty());
  return parts;
}

absl::StatusOr<Plan> PlanReshard(const SlotMap& map, const ShardId& to, int count,
                                 const std::vector<ShardId>& from, const DownShards& down) {
  if (map.FindShard(to) == nullptr) return UnknownShard(to);
  std::vector<Account> sources;
  if (from.empty()) {
    for (const ShardInfo& shard : map.data().shards) {
      if (shard.id == to || shard.slots.empty() || down.contains(shard.id)) continue;
      sources.push_back({shard.id, shard.slots.HashSlots()});
    }
  }
  for (const ShardId& id : from) {
    const ShardInfo* const shard = map.FindShard(id);
    if (shard == nullptr) return UnknownShard(id);
    if (id == to) return absl::InvalidArgumentError("a shard cannot be source and target at once");
    const auto same = [&](const Account& source) { return source.shard == id; };
    if (std::any_of(sources.begin(), sources.end(), same)) continue;
    sources.push_back({shard->id, shard->slots.HashSlots()});
  }
  int available = 0;
  std::vector<double> owned;
  for (const Account& source : sources) {
    available += source.slots.count();
    owned.push_back(source.slots.count());
  }
  if (count < 1)
    return absl::InvalidArgumentError("the number of slots to move must be at least 1");
  if (count > available) {
    return absl::InvalidArgumentError(
        StrCat("the sources own ", available, " slots, fewer than the ", count, " to move"));
  }
  const std::vector<int> shares = Apportion(count, owned);
  Plan plan;
  for (size_t i = 0; i < sources.size(); ++i) {
    if (shares[i] == 0) continue;
    plan.push_back({sources[i].shard, to, TakeHighest(&sources[i].slots, shares[i])});
  }
  return plan;
}

absl::StatusOr<Plan> PlanNamedSlots(const SlotMap& map, const ShardId& to, const SlotSet& named) {
  if (const SlotSet unowned = named & Unowned(map); !unowned.empty()) {
    return absl::FailedPreconditionError(
        StrCat("slot ", *unowned.First(), " has no owner. slotmesh rebalance assigns it"));
  }
  Plan plan;
  for (const ShardInfo& shard : map.data().shards) {
    if (shard.id != to && shard.slots.Intersects(named))
      plan.push_back({shard.id, to, shard.slots & named});
  }
  return plan;
}

absl::Status CheckWeights(const SlotMap& map, const absl::flat_hash_map<ShardId, double>& weights,
                          const DownShards& down) {
  for (const auto& [shard, weight] : weights) {
    if (map.FindShard(shard) == nullptr) return UnknownShard(shard);
    if (!(weight >= 0) || std::isinf(weight)) {
      return absl::InvalidArgumentError("a weight is a number of at least 0");
    }
  }
  for (const ShardInfo& shard : map.data().shards) {
    if (shard.primary.is_zero() || down.contains(shard.id)) continue;
    const auto weight = weights.find(shard.id);
    if (weight == weights.end() || weight->second > 0) return absl::OkStatus();
  }
  return absl::InvalidArgumentError("no shard with a primary that is up has a weight above 0");
}

absl::StatusOr<Plan> PlanRebalance(const SlotMap& map,
                                   const absl::flat_hash_map<ShardId, double>& weights,
                                   double threshold_percent, const RebalanceScope& scope) {
  if (auto status = CheckWeights(map, weights, scope.down); !status.ok()) return status;
  std::vector<Account> accounts;
  std::vector<double> shares;
  for (const ShardInfo& shard : map.data().shards) {
    if (shard.primary.is_zero() || scope.down.contains(shard.id)) continue;
    const auto weight = weights.find(shard.id);
    accounts.push_back({shard.id, shard.slots.HashSlots()});
    shares.push_back(weight == weights.end() ? 1.0 : weight->second);
  }
  const SlotSet unowned = scope.assigns_unowned ? Unowned(map) : SlotSet();
  int total = unowned.count();
  for (const Account& account : accounts) total += account.slots.count();
  const std::vector<int> wanted = Apportion(total, shares);
  for (size_t i = 0; i < accounts.size(); ++i) accounts[i].want = wanted[i];
  Plan plan = AssignUnowned(unowned, scope.held, &accounts);
  const bool off = std::any_of(accounts.begin(), accounts.end(), [&](const Account& account) {
    const int distance = std::abs(account.surplus());
    // A slot more or less is rounding, not imbalance; a shard to be emptied is never "nearly" so.
    if (account.want == 0) return distance > 0;
    return distance > 1 && distance * 100.0 > threshold_percent * account.want;
  });
  if (!off) return plan;
  for (const Move& move : Settle(std::move(accounts))) plan.push_back(move);
  return plan;
}

absl::StatusOr<Plan> PlanDrain(const SlotMap& map, const ShardId& shard, const DownShards& down) {
  const ShardInfo* const source = map.FindShard(shard);
  if (source == nullptr) return UnknownShard(shard);
  return Spread(map, {source->id, source->slots.HashSlots()}, down);
}

absl::StatusOr<Plan> PlanAssign(const SlotMap& map, const DownShards& down) {
  return Spread(map, {ShardId(), Unowned(map)}, down);
}

}  // namespace slotmesh::admin
