#include "admin/operations/eviction_guard.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "admin/operations/load_planner.h"
#include "node/config/maxmemory_policy.h"
#include "node/resp/numbers.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using EditKind = node::SharedEdit::Kind;

// A target keeps a read buffer of about this size for each source. It counts for maxmemory on a
// target that does not report `mem_cluster_bus_buffers`. On others it is a margin.
constexpr uint64_t kLinkBufferBytes = 3'000'000;

bool EditsSetting(const node::SharedEdit& edit, std::string_view name) {
  const bool of_setting =
      edit.kind == EditKind::kSetSetting || edit.kind == EditKind::kResetSetting;
  return edit.kind == EditKind::kClear || (of_setting && EqualsIgnoreCase(edit.name, name));
}

bool EditsLimit(const node::SharedEdit& edit) {
  return EditsSetting(edit, "maxmemory") || EditsSetting(edit, "maxmemory-policy");
}

NodeMemory WithEdits(NodeMemory memory, const std::vector<node::SharedEdit>& edits) {
  for (const node::SharedEdit& edit : edits) {
    const bool sets = edit.kind == EditKind::kSetSetting;
    if (EditsSetting(edit, "maxmemory"))
      memory.limit.maxmemory =
          sets ? node::ParseMemory(edit.value).value_or(0) : memory.own_limit.maxmemory;
    if (!EditsSetting(edit, "maxmemory-policy")) continue;
    const std::string policy = sets ? absl::AsciiStrToLower(edit.value) : memory.own_limit.policy;
    if (node::ParseMaxmemoryPolicy(policy).has_value()) memory.limit.policy = policy;
  }
  return memory;
}

}  // namespace

absl::Status EvictionGuard::Judge(absl::FunctionRef<Overflows()> forecast) {
  if (!environment_.forecasts_evictions) return absl::OkStatus();
  ASSIGN_OR_RETURN(view_, control_.View());
  ASSIGN_OR_RETURN(own_sizes_, control_.SizesOf(slots::NodeId()));
  ask_until_ = environment_.now() + kAskingTime;
  const Overflows overflows = forecast();
  const std::string evicted = DescribeEvictedKeys(overflows);
  if (!environment_.accepted.Has(Loss::kEvictions)) RETURN_IF_ERROR(RefuseEvictions(evicted));
  for (const std::string& harm : {evicted, DescribeRefusedWrites(overflows)}) {
    if (!harm.empty()) environment_.Report(Phase::kRisk, "warning: " + harm);
  }
  return absl::OkStatus();
}

DataSizes EvictionGuard::AskOrAssumeSizes(const slots::NodeId& node) {
  if (node == view_.myself) return own_sizes_;
  const NodeState& state = view_.StateOf(node);
  const bool asks =
      !node.is_zero() && state.health == NodeHealth::kOnline && environment_.now() < ask_until_;
  absl::StatusOr<DataSizes> answer;
  if (asks) answer = control_.SizesOf(node);
  if (!answer.ok()) silent_.insert(node);
  DataSizes sizes = answer.value_or(DataSizes());
  if (!sizes.limit.policy.empty() || !state.report.has_value()) return sizes;
  // Gossip has no policy and no expiries. The member probably has this node's settings, and any of
  // its keys may expire.
  const HealthReport& report = *state.report;
  sizes.counted_bytes = report.memory_bytes;
  sizes.limit = {report.memory_limit_bytes, own_sizes_.limit.policy};
  sizes.own_limit = own_sizes_.own_limit;
  sizes.hash_slot_keys = report.keys;
  for (DatabaseSize& database : sizes.databases) {
    database.expiring_keys = database.keys;
    sizes.hash_slot_keys -= std::min(sizes.hash_slot_keys, database.keys);
  }
  sizes.hash_slot_expiring_keys = sizes.hash_slot_keys;
  if (sizes.hash_slot_bytes == 0 && sizes.hash_slot_keys > 0)
    sizes.hash_slot_bytes = report.memory_bytes;
  return sizes;
}

const NodeMemory& EvictionGuard::MemoryOf(const slots::NodeId& node) {
  if (const auto known = measured_.find(node); known != measured_.end()) return known->second;
  const DataSizes sizes = AskOrAssumeSizes(node);
  NodeMemory memory{sizes.counted_bytes, sizes.limit, sizes.own_limit};
  memory.backlog_room_bytes = sizes.backlog_room_bytes;
  memory.pools[NodeMemory::kHashSlots] = {sizes.hash_slot_keys, sizes.hash_slot_expiring_keys,
                                          std::min(sizes.hash_slot_bytes, sizes.counted_bytes)};
  for (const DatabaseSize& size : sizes.databases) {
    if (const slots::WholeDatabase* const database = view_.FindDatabase(size.slot))
      memory.pools[size.slot] = {size.keys, size.expiring_keys, size.bytes, database->limit};
  }
  return measured_[node] = std::move(memory);
}

const NodeMemory& EvictionGuard::MemoryOfPrimary(const slots::ShardId& shard) {
  const slots::ShardInfo* const info = view_.map->FindShard(shard);
  return MemoryOf(info == nullptr ? slots::NodeId() : info->primary);
}

bool EvictionGuard::MayOverflow(const Plan& plan) {
  std::map<slots::ShardId, uint64_t> arriving;
  for (const Move& move : plan) {
    if (MemoryOfPrimary(move.to).limit.maxmemory > 0)
      arriving[move.to] += MemoryOfPrimary(move.from).used_bytes;
  }
  return std::ranges::any_of(arriving, [this](const auto& one) {
    const NodeMemory& target = MemoryOfPrimary(one.first);
    return target.used_bytes + one.second > target.limit.maxmemory;
  });
}

void EvictionGuard::MeasureMoves(Plan* plan) {
  std::vector<Move*> moves;
  std::vector<slots::ShardId> sources;
  for (Move& move : *plan) {
    if (move.database.has_value() || move.bytes > 0) continue;
    moves.push_back(&move);
    if (!std::ranges::contains(sources, move.from)) sources.push_back(move.from);
  }
  if (moves.empty()) return;
  const auto reports =
      LoadPlanner(control_, environment_, view_).Measure(sources, /*remeasures=*/true);
  for (Move* move : moves) {
    if (!reports.ok()) {  // All slots then count as equally large.
      const int owned = view_.map->FindShard(move->from)->slots.HashSlots().count();
      move->bytes = MemoryOfPrimary(move->from).pools.at(NodeMemory::kHashSlots).bytes *
                    move->slots.count() / std::max(1, owned);
      continue;
    }
    const SlotLoads& report = (*reports)[std::ranges::find(sources, move->from) - sources.begin()];
    for (const SlotLoad& slot : report.slots) {
      if (slot.keys > 0 && move->slots.Contains(slot.slot)) move->bytes += slot.bytes;
    }
  }
}

// A shard may receive keys before it gives others away, so its worst moment counts.
EvictionGuard::Overflows EvictionGuard::ForecastMoves(Plan plan) {
  std::erase_if(plan,
                [this](const Move& move) { return view_.map->FindShard(move.from) == nullptr; });
  if (MayOverflow(plan)) MeasureMoves(&plan);
  // PlanRunner moves the databases first.
  std::stable_partition(plan.begin(), plan.end(),
                        [](const Move& move) { return move.database.has_value(); });
  std::map<slots::ShardId, NodeMemory> after;
  std::map<slots::ShardId, Overflow> worst;
  std::set<std::pair<slots::ShardId, slots::ShardId>> links;
  for (const Move& move : plan) {
    if (!move.database.has_value() && move.bytes == 0) continue;
    const NodeMemory& origin = MemoryOfPrimary(move.from);
    const auto pool =
        origin.pools.find(move.database.has_value() ? *move.slots.First() : NodeMemory::kHashSlots);
    if (pool == origin.pools.end()) continue;
    KeyPool moved = move.database.has_value() ? pool->second : pool->second.Part(move.bytes);
    const NodeMemory& before = MemoryOfPrimary(move.to);
    // A database's own limit does no new harm unless the move changes its policy.
    if (!moved.limit.policy.empty() || origin.limit.policy == before.limit.policy)
      moved.limit.maxmemory = 0;
    after.try_emplace(move.from, origin).first->second.Remove(pool->first, moved);
    NodeMemory& target = after.try_emplace(move.to, before).first->second;
    target.Add(pool->first, moved);
    if (links.emplace(move.from, move.to).second)
      target.used_bytes += std::min(moved.bytes, kLinkBufferBytes);
    const Overflow now = ForecastOverflow(PrimaryAddress(*view_.map, move.to), before, target);
    Overflow& known = worst[move.to];
    if (std::pair(now.bytes, now.refuses_writes) >= std::pair(known.bytes, known.refuses_writes))
      known = now;
  }
  Overflows overflows;
  for (const auto& [shard, overflow] : worst) overflows.push_back(overflow);
  return overflows;
}

absl::Status EvictionGuard::CheckPlan(const Plan& plan) {
  return Judge([&] { return ForecastMoves(plan); });
}

uint64_t EvictionGuard::CountEvictions(const Plan& plan) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!environment_.forecasts_evictions || !view.ok()) return 0;
  uint64_t evicted = 0;
  for (const slots::ShardInfo& shard : view->map->data().shards) {
    if (std::ranges::contains(plan, shard.id, &Move::to))
      evicted += control_.SizesOf(shard.primary).value_or(DataSizes()).evicted_keys;
  }
  return evicted;
}

absl::Status EvictionGuard::CheckEdits(const std::vector<node::SharedEdit>& edits) {
  if (std::ranges::none_of(edits, &EditsLimit)) return absl::OkStatus();
  return Judge([&] {
    Overflows overflows;
    for (const slots::ShardInfo& shard : view_.map->data().shards) {
      const NodeMemory& before = MemoryOf(shard.primary);
      overflows.push_back(
          ForecastOverflow(PrimaryAddress(*view_.map, shard.id), before, WithEdits(before, edits)));
    }
    return overflows;
  });
}

absl::Status EvictionGuard::CheckDatabaseLimit(const slots::WholeDatabase& database) {
  return Judge([&]() -> Overflows {
    const slots::ShardInfo* const owner = view_.map->Owner(database.slot);
    const slots::WholeDatabase* const current = view_.FindDatabase(database.slot);
    if (owner == nullptr || current == nullptr) return {};
    NodeMemory before = MemoryOf(owner->primary);
    if (silent_.contains(owner->primary)) {  // The database may hold all keys of its node.
      KeyPool all = std::exchange(before.pools[NodeMemory::kHashSlots], {});
      all.limit = current->limit;
      before.pools[database.slot] = all;
    }
    NodeMemory after = before;
    after.pools[database.slot].limit = database.limit;
    return {ForecastOverflow(PrimaryAddress(*view_.map, owner->id), before, after)};
  });
}

absl::Status EvictionGuard::CheckPromotion(const slots::NodeId& replica) {
  return Judge([&]() -> Overflows {
    const slots::ShardInfo* const shard = view_.map->ShardOf(replica);
    if (shard == nullptr) return {};
    const std::string name = AddressOf(*view_.map->FindNode(replica));
    const NodeMemory& after = MemoryOf(replica);
    // The primary may be stalled, so a replica within its limits does not ask it.
    if (ForecastOverflow(name, {}, after).limit_bytes == 0) return {};
    NodeMemory before = after;
    before.limit = MemoryOf(shard->primary).limit;
    if (before.limit.policy.empty()) return {};  // This node has never heard of its limit.
    return {ForecastOverflow(name, before, after)};
  });
}

}  // namespace slotmesh::admin
