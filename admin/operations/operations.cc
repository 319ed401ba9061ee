#include "admin/operations/operations.h"

#include <algorithm>
#include <tuple>

#include "admin/diagnosis/check.h"
#include "admin/diagnosis/shard_health.h"
#include "admin/view/member_name.h"
#include "admin/view/voters.h"
#include "slots/database_text.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

using slots::NodeId;
using slots::NodeInfo;
using slots::ShardId;
using slots::ShardInfo;
using slots::SlotMap;
using slots::SlotSet;

constexpr uint16_t kBusPortOffset = 10000;

// The status with `prefix` before its message.
absl::Status Prefixed(const absl::Status& status, const std::string& prefix) {
  return {status.code(), absl::StrCat(prefix, status.message())};
}

// For example "assign 10 slots without an owner and move 20 slots", with the two given verbs.
std::string DescribePlan(const Plan& plan, std::string_view assign, std::string_view move) {
  int unowned = 0;
  for (const Move& step : plan) unowned += step.from.is_zero() ? step.slots.count() : 0;
  const int moved = CountSlots(plan) - unowned;
  const int databases = CountDatabases(plan);
  std::string moves = StrCat(move, " ", slots::DescribeOwned(moved, databases));
  if (unowned == 0) return moves;
  return StrCat(assign, " ", unowned, " slots without an owner",
                moved + databases == 0 ? "" : " and " + moves);
}

std::string CargoOf(const Move& move) {
  return move.database.has_value() ? slots::Describe(*move.database)
                                   : StrCat("slots ", move.slots.ToString());
}

// Every replica has said that it has its primary's data.
bool AllHaveCopies(const ClusterView& view) {
  return std::all_of(view.nodes.begin(), view.nodes.end(), [&](const NodeState& node) {
    const ShardInfo* const shard = view.map->ShardOf(node.id);
    return shard == nullptr || shard->primary == node.id || node.replication_offset > 0;
  });
}

// A node that was started from the files of another server owns the slots of its keys.
bool OwnsSlots(const SlotMap& map, const NodeInfo& node) {
  const ShardInfo* const shard = map.FindShard(node.shard);
  return shard != nullptr && shard->primary == node.id && !shard->slots.empty();
}

// Each shard that a primary leads owns slots.
bool AllHaveSlots(const SlotMap& map) {
  const std::vector<ShardInfo>& shards = map.data().shards;
  return std::all_of(shards.begin(), shards.end(), [](const ShardInfo& shard) {
    return shard.primary.is_zero() || !shard.slots.empty();
  });
}

bool Owns(const SlotMap& map, const ShardId& shard, const SlotSet& slots) {
  const ShardInfo* const info = map.FindShard(shard);
  return info != nullptr && info->slots.ContainsAll(slots);
}

}  // namespace

std::vector<Move> CutMove(const Move& move) {
  std::vector<Move> parts;
  move.slots.ForEach([&](slots::Slot slot) {
    if (parts.empty() || parts.back().slots.count() == kSlotsPerMove)
      parts.push_back({move.from, move.to, {}});
    parts.back().slots.Add(slot);
  });
  return parts;
}

std::string ToText(const NodeAddress& address) { return StrCat(address.host, ":", address.port); }

absl::StatusOr<NodeInfo> FindMember(const SlotMap& map, const std::string& name) {
  std::vector<MemberNames> members;
  for (const NodeInfo& node : map.data().nodes) {
    const ShardInfo* const shard = map.FindShard(node.shard);
    const bool primary = shard != nullptr && shard->primary == node.id;
    members.push_back({.id = node.id.ToHex(),
                       .shard = primary ? shard->id.ToHex() : "",
                       .ip = node.ip,
                       .hostname = node.hostname,
                       .port = node.port,
                       .tls_port = node.tls_port});
  }
  const absl::StatusOr<size_t> index = FindNamed(members, name);
  if (!index.ok()) return index.status();
  return map.data().nodes[*index];
}

void Operations::Report(std::string phase, std::string text, bool finished) {
  environment_.report({.phase = std::move(phase), .text = std::move(text), .finished = finished});
}

absl::Status Operations::WaitUntil(const std::string& what,
                                   const std::function<bool(const ClusterView&)>& holds,
                                   absl::Duration timeout) {
  const absl::Time end = environment_.now() + timeout;
  for (;;) {
    const absl::StatusOr<ClusterView> view = control_.View();
    if (view.ok() && holds(*view)) return absl::OkStatus();
    if (environment_.cancelled()) return absl::CancelledError("the caller has gone");
    if (environment_.now() >= end) {
      return absl::DeadlineExceededError(StrCat(what, " took longer than ",
                                                absl::FormatDuration(timeout),
                                                "; slotmesh check shows what is wrong"));
    }
    environment_.sleep(kPollEvery);
  }
}

absl::Status Operations::Join(const NodeAddress& node) {
  uint16_t bus_port = node.bus_port;
  if (bus_port == 0) {
    if (node.port > 65535 - kBusPortOffset) {
      return absl::InvalidArgumentError(
          StrCat(ToText(node), ": port + 10000 is no port; name its bus port"));
    }
    bus_port = static_cast<uint16_t>(node.port + kBusPortOffset);
  }
  const absl::Time end = environment_.now() + kSettleTimeout;
  absl::Time reported = environment_.now();
  for (;;) {  // An election or a node that is just starting passes.
    const absl::Status status = control_.Meet(node.host, node.port, bus_port, kStepTimeout);
    if (!absl::IsUnavailable(status) && !absl::IsDeadlineExceeded(status)) {
      return status.ok() ? status : Prefixed(status, StrCat(ToText(node), ": "));
    }
    if (environment_.cancelled()) return absl::CancelledError("the caller has gone");
    if (environment_.now() >= end) return Prefixed(status, StrCat(ToText(node), ": "));
    if (environment_.now() - reported >= kReportWaitEvery) {
      reported = environment_.now();
      Report("join", absl::StrCat("still trying: ", status.message()));
    }
    environment_.sleep(10 * kPollEvery);
  }
}

absl::Status Operations::CloseBus() {
  const absl::Status status = control_.CloseBus(kSettleTimeout);
  if (status.ok()) return status;
  const std::string open = "the cluster's bus is still open to callers without a password. ";
  if (!absl::IsUnimplemented(status)) return Prefixed(status, open);
  Report("secret", absl::StrCat("warning: ", open, status.message()));
  return absl::OkStatus();
}

absl::StatusOr<Operations::Parts> Operations::DealOut(const std::vector<NodeAddress>& order,
                                                      int replicas) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return view.status();
  Parts parts{.nodes = view->map->data().nodes};
  // In the order the user gave; who is not found by its address comes last. The asked node is
  // first, but for nodes that have data: those cannot become replicas.
  const auto place = [&](const NodeInfo& node) -> size_t {
    if (node.id == view->myself || OwnsSlots(*view->map, node)) return 0;
    for (size_t i = 0; i < order.size(); ++i) {
      if (order[i].port == node.port &&
          (order[i].host == node.ip || order[i].host == node.hostname))
        return i + 1;
    }
    return order.size() + 1;
  };
  std::stable_sort(
      parts.nodes.begin(), parts.nodes.end(), [&](const NodeInfo& a, const NodeInfo& b) {
        return std::make_tuple(place(a), a.ip, a.port) < std::make_tuple(place(b), b.ip, b.port);
      });
  std::vector<Host> hosts;
  std::erase_if(parts.nodes, [](const NodeInfo& node) { return node.arbiter; });
  for (const NodeInfo& node : parts.nodes) {
    const bool has_data =
        OwnsSlots(*view->map, node) || (replicas > 0 && HoldsDatabases(*view, node.id));
    hosts.push_back({node.ip, node.zone, has_data});
  }
  absl::StatusOr<Placement> placement = PlanPlacement(hosts, replicas);
  if (!placement.ok()) return placement.status();
  parts.placement = *std::move(placement);
  return parts;
}

absl::Status Operations::AssignReplicas(const Parts& parts) {
  for (size_t i = 0; i < parts.nodes.size(); ++i) {
    const int primary = parts.placement.primary_of[i];
    if (primary == static_cast<int>(i)) continue;
    const absl::Status status =
        control_.AssignReplica(parts.nodes[i].id, parts.nodes[primary].shard, kStepTimeout);
    if (!status.ok()) return Prefixed(status, StrCat(AddressOf(parts.nodes[i]), ": "));
  }
  return absl::OkStatus();
}

// Slots that somebody has already stay there.
absl::Status Operations::AssignEvenly(const Parts& parts) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return view.status();
  std::vector<int> primaries = parts.placement.primaries;
  std::sort(primaries.begin(), primaries.end());
  std::vector<SlotSet> owned;
  for (const int primary : primaries) {
    const ShardInfo* const shard = view->map->FindShard(parts.nodes[primary].shard);
    owned.push_back(shard == nullptr ? SlotSet() : shard->slots);
  }
  const absl::StatusOr<std::vector<SlotSet>> shares = PlanCreateAround(owned);
  if (!shares.ok()) return shares.status();
  std::vector<std::pair<ShardId, SlotSet>> assignments;
  for (size_t i = 0; i < primaries.size(); ++i) {
    assignments.emplace_back(parts.nodes[primaries[i]].shard, (*shares)[i]);
  }
  return control_.AssignSlots(assignments, kStepTimeout);
}

absl::Status Operations::Form(const std::vector<NodeAddress>& others, int replicas) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return view.status();
  const size_t members = others.size() + 1;
  const int assigned = view->map->assigned_slots();
  const size_t known = view->map->data().nodes.size();
  if (assigned == slots::kSlotCount && known == members && view->ok && AllHaveSlots(*view->map)) {
    if (auto status = CloseBus(); !status.ok()) return status;
    Report("done", "the cluster is formed already", true);
    return absl::OkStatus();
  }
  // A node alone brings the slots of its keys along.
  if (assigned != 0 && known != 1 && known != members) {
    return absl::FailedPreconditionError(
        StrCat("the node already belongs to a cluster that owns ", assigned,
               " slots: add nodes to it with slotmesh add-node, or start with fresh nodes"));
  }
  for (const NodeAddress& node : others) {
    Report("join", StrCat("joining ", ToText(node)));
    if (auto status = Join(node); !status.ok()) return status;
  }
  Report("settle", "waiting until all members know each other");
  auto status = WaitUntil("the joining", [&](const ClusterView& now) {
    // A node that joins just after its start creates its shard only afterwards.
    const std::vector<NodeInfo>& nodes = now.map->data().nodes;
    return nodes.size() >= members &&
           std::all_of(nodes.begin(), nodes.end(),
                       [](const NodeInfo& node) { return node.arbiter || !node.shard.is_zero(); });
  });
  if (!status.ok()) return status;
  if (status = CloseBus(); !status.ok()) return status;
  const absl::StatusOr<Parts> parts = DealOut(others, replicas);
  if (!parts.ok()) return parts.status();
  const size_t primaries = parts->placement.primaries.size();
  const size_t replicas_made = parts->nodes.size() - primaries;
  if (replicas_made > 0) {
    Report("replicas", StrCat("making ", replicas_made, " nodes replicas"));
    if (status = AssignReplicas(*parts); !status.ok()) return status;
  }
  if (status = AssignSlots(*parts); !status.ok()) return status;
  // A node that is alone keeps its bus open until it has slots.
  if (status = others.empty() ? CloseBus() : absl::OkStatus(); !status.ok()) return status;
  // Until the voters have settled, one node's failure could stop the cluster.
  status = WaitUntil("the forming",
                     [](const ClusterView& now) { return now.ok && VotersHaveSettled(now); });
  if (!status.ok()) return status;
  if (replicas_made > 0) {
    Report("copy", "waiting until the replicas have copies");
    if (status = WaitUntil("the copying", &AllHaveCopies); !status.ok()) return status;
  }
  const std::string with = replicas_made == 0 ? "" : StrCat(" and ", replicas_made, " replicas");
  Report("done",
         StrCat("the cluster of ", primaries, " primaries", with, " serves all ", slots::kSlotCount,
                " slots"),
         true);
  return absl::OkStatus();
}

absl::Status Operations::AssignSlots(const Parts& parts) {
  const absl::StatusOr<ClusterView> before = control_.View();
  if (!before.ok()) return before.status();
  const int owned = before->map->assigned_slots();
  const size_t primaries = parts.placement.primaries.size();
  if (owned < slots::kSlotCount) {
    Report("assign", StrCat("dealing ", slots::kSlotCount - owned, " slots out to ", primaries,
                            " primaries"));
    if (auto status = AssignEvenly(parts); !status.ok()) return status;
  }
  if (owned == 0 || primaries == 1) return absl::OkStatus();
  Report("assign", StrCat(owned, " slots are owned already, with their keys: sharing them out"));
  auto status = WaitUntil("the assigning of slots", [](const ClusterView& now) { return now.ok; });
  return status.ok() ? Rebalance({}, kEvenPercent, /*dry_run=*/false) : status;
}

absl::StatusOr<ShardId> Operations::FindShard(const SlotMap& map, const std::string& name) const {
  const absl::StatusOr<NodeInfo> node = FindMember(map, name);
  if (!node.ok()) return node.status();
  const ShardInfo* const shard = map.FindShard(node->shard);
  if (shard == nullptr) {
    return absl::FailedPreconditionError(
        StrCat(AddressOf(*node), " holds no shard: it can own no slots"));
  }
  return shard->id;
}

absl::StatusOr<ShardId> Operations::FindServingShard(const ClusterView& view,
                                                     const std::string& name) const {
  absl::StatusOr<ShardId> id = FindShard(*view.map, name);
  if (!id.ok()) return id;
  if (auto status = CheckServing(view, *view.map->FindShard(*id)); !status.ok()) return status;
  return id;
}

absl::StatusOr<ClusterView> Operations::SettledView() {
  const auto is_settled = [](const ClusterView& now) {
    const std::vector<ShardInfo>& shards = now.map->data().shards;
    return std::all_of(shards.begin(), shards.end(), [&](const ShardInfo& shard) {
      const PrimaryHealth health = HealthOfPrimary(now, shard);
      return health == PrimaryHealth::kServing || health == PrimaryHealth::kDown;
    });
  };
  const absl::Status status = WaitUntil("the wait for the primaries", is_settled, kDoubtTimeout);
  if (absl::IsCancelled(status)) return status;
  return control_.View();
}

DownShards Operations::SkipDownShards(const ClusterView& view) {
  DownShards down = FindDownShards(view);
  for (const ShardInfo& shard : view.map->data().shards) {
    if (!down.contains(shard.id) || shard.primary.is_zero()) continue;
    Report("skip", StrCat(WhyNotServing(view, shard), ": it is left out, and keeps its ",
                          slots::DescribeOwned(shard.slots)));
  }
  return down;
}

absl::Status Operations::Reshard(const std::string& to, int slots,
                                 const std::vector<std::string>& from, bool dry_run) {
  const absl::StatusOr<ClusterView> view = SettledView();
  if (!view.ok()) return view.status();
  const absl::StatusOr<ShardId> target = FindServingShard(*view, to);
  if (!target.ok()) return target.status();
  std::vector<ShardId> sources;
  for (const std::string& name : from) {
    const absl::StatusOr<ShardId> source = FindServingShard(*view, name);
    if (!source.ok()) return source.status();
    sources.push_back(*source);
  }
  const DownShards down = from.empty() ? SkipDownShards(*view) : DownShards();
  const absl::StatusOr<Plan> plan = PlanReshard(*view->map, *target, slots, sources, down);
  return plan.ok() ? RunPlan(*plan, dry_run) : plan.status();
}

absl::Status Operations::Rebalance(const std::vector<std::pair<std::string, double>>& weights,
                                   double threshold_percent, bool dry_run) {
  const absl::StatusOr<ClusterView> view = SettledView();
  if (!view.ok()) return view.status();
  const SlotMap& map = *view->map;
  absl::flat_hash_map<ShardId, double> by_shard;
  for (const auto& [name, weight] : weights) {
    const absl::StatusOr<ShardId> shard = FindShard(map, name);
    if (!shard.ok()) return shard.status();
    by_shard[*shard] = weight;
  }
  // A fresh node that is alone waits for slotmesh create.
  const bool formed = map.assigned_slots() > 0 || map.data().nodes.size() > 1;
  RebalanceScope scope{.down = SkipDownShards(*view), .assigns_unowned = formed};
  if (formed && map.assigned_slots() < slots::kSlotCount) {
    if (auto status = FindHeldSlots(map, &scope); !status.ok()) return status;
  }
  absl::StatusOr<Plan> plan;
  if (view->databases.empty()) {
    plan = PlanRebalance(map, by_shard, threshold_percent, scope);
  } else {
    const absl::StatusOr<ClusterLoad> load = MeasureLoad(*view);
    if (!load.ok()) return load.status();
    plan = PlanRebalanceByBytes(map, *load, by_shard, threshold_percent, scope);
  }
  return plan.ok() ? RunPlan(*plan, dry_run) : plan.status();
}

absl::Status Operations::FindHeldSlots(const SlotMap& map, RebalanceScope* scope) {
  for (const ShardInfo& shard : map.data().shards) {
    if (scope->down.contains(shard.id)) continue;
    const absl::StatusOr<Holdings> holdings = control_.HoldingsOf(shard.primary);
    if (absl::IsUnimplemented(holdings.status())) continue;
    if (!holdings.ok()) {
      return Prefixed(holdings.status(),
                      StrCat("cannot ask ", AddressOf(*map.FindNode(shard.primary)),
                             " for its keys in slots without an owner: "));
    }
    scope->held[shard.id] = holdings->unowned_slots;
  }
  return absl::OkStatus();
}

absl::StatusOr<int> Operations::RunAssignments(const Plan& plan) {
  std::vector<std::pair<ShardId, SlotSet>> assignments;
  SlotSet all;
  for (const Move& move : plan) {
    if (!move.from.is_zero()) continue;
    assignments.emplace_back(move.to, move.slots);
    all |= move.slots;
  }
  if (all.empty()) return 0;
  Report("assign", StrCat("assigning ", all.count(), " slots that have no owner to ",
                          assignments.size(), assignments.size() == 1 ? " shard" : " shards"));
  if (auto status = control_.AssignSlots(assignments, kStepTimeout); !status.ok()) return status;
  return all.count();
}

// A move waits only for the in-sync set, but an async failover may promote any replica with a copy.
void Operations::WarnOfStaleReplicas(const Plan& plan) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return;
  for (const ShardInfo& shard : view->map->data().shards) {
    if (view->IsSynced(shard) || std::ranges::count(plan, shard.id, &Move::to) == 0) continue;
    const slots::NodeInfo* const primary = view->map->PrimaryOf(shard);
    for (const slots::NodeId& replica : shard.replicas) {
      if (primary == nullptr || view->LinkOf(replica) != "down") continue;
      Report("risk",
             StrCat("warning: ", AddressOf(*view->map->FindNode(replica)),
                    " does not replicate, so it gets no keys that move to ", AddressOf(*primary),
                    ". They are lost if it takes over before it has caught up"));
    }
  }
}

absl::Status Operations::RunPlan(const Plan& plan, bool dry_run) {
  const int total = CountSlots(plan);
  environment_.report({.phase = "plan", .slots_total = total, .plan = plan});
  if (plan.empty()) {
    Report("done", "nothing to move", true);
    return absl::OkStatus();
  }
  WarnOfStaleReplicas(plan);
  if (dry_run) {
    Report("done", StrCat("would ", DescribePlan(plan, "assign", "move")), true);
    return absl::OkStatus();
  }
  const absl::StatusOr<int> assigned = RunAssignments(plan);
  if (!assigned.ok()) return assigned.status();
  ProgressReport progress{.slots_done = *assigned, .slots_total = total};
  // Databases go first. A primary that lost its last hash slot before its database arrived would
  // become a replica (cluster-allow-replica-migration).
  for (const Move& move : plan) {
    if (!move.database.has_value()) continue;
    if (auto status = RunDatabaseMove(move, &progress); !status.ok()) {
      return Prefixed(status, StrCat("after ", progress.databases_done, " of ",
                                     Counted(CountDatabases(plan), "database"), ": "));
    }
  }
  progress.phase = "move";
  progress.text.clear();
  for (const Move& move : plan) {
    if (move.from.is_zero() || move.database.has_value()) continue;
    for (const Move& part : CutMove(move)) {
      if (auto status = RunMove(part, &progress); !status.ok()) {
        return Prefixed(status, StrCat("after ", progress.slots_done, " of ", total, " slots: "));
      }
      progress.slots_done += part.slots.count();
      environment_.report(progress);
    }
  }
  progress.phase = "done";
  progress.text = DescribePlan(plan, "assigned", "moved");
  progress.finished = true;
  environment_.report(progress);
  return absl::OkStatus();
}

absl::Status Operations::RunMove(const Move& move, ProgressReport* progress) {
  const absl::Time end = environment_.now() + kSettleTimeout;
  absl::StatusOr<std::string> id;
  for (;;) {
    if (environment_.cancelled()) return absl::CancelledError("the caller has gone");
    id = control_.StartMove(move.from, move.to, move.slots, kStepTimeout);
    if (id.ok()) break;
    // An election, or the restart of a primary.
    const bool passes = absl::IsUnavailable(id.status()) || absl::IsAborted(id.status());
    if (!passes || environment_.now() >= end) return id.status();
    environment_.sleep(10 * kPollEvery);
  }
  const absl::StatusOr<ClusterView> view = control_.View();
  const ShardInfo* const from = view.ok() ? view->map->FindShard(move.from) : nullptr;
  const NodeId source = from == nullptr ? NodeId() : from->primary;
  const ProgressReport before = *progress;
  if (auto status = WaitForMove(*id, move, progress); !status.ok()) return status;
  // Reports lag behind, and a short move ends before its first one. The source has exact totals.
  if (const absl::StatusOr<MoveTotals> totals = control_.TotalsOf(*id, source); totals.ok()) {
    progress->keys = before.keys + totals->keys;
    progress->bytes = before.bytes + totals->bytes;
  }
  return absl::OkStatus();
}

absl::Status Operations::WaitForMove(const std::string& id, const Move& move,
                                     ProgressReport* progress) {
  const ProgressReport before = *progress;
  for (;;) {
    if (environment_.cancelled()) {
      (void)control_.CancelMove(id, kStepTimeout);
      return absl::CancelledError("the caller has gone; the running move was cancelled");
    }
    const absl::StatusOr<MoveState> state = control_.FindMove(id);
    if (state.ok() && state->stage == MoveStage::kCommitted) return absl::OkStatus();
    if (state.ok() && state->stage == MoveStage::kAborted) {
      return absl::AbortedError(StrCat("moving ", CargoOf(move), " was aborted: ",
                                       state->error.empty() ? "no reason given" : state->error,
                                       " (nothing is lost; run the command again)"));
    }
    if (absl::IsNotFound(state.status())) {  // Over and forgotten: the map knows how it ended.
      const absl::StatusOr<ClusterView> view = control_.View();
      if (view.ok() && Owns(*view->map, move.to, move.slots)) return absl::OkStatus();
      if (view.ok())
        return absl::AbortedError(StrCat("moving ", CargoOf(move), " did not complete"));
    }
    if (state.ok()) {
      progress->keys = std::max(progress->keys, before.keys + state->keys);
      progress->bytes = std::max(progress->bytes, before.bytes + state->bytes);
      environment_.report(*progress);
    }
    environment_.sleep(kPollEvery);
  }
}

}  // namespace slotmesh::admin
