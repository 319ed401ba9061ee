// A model of a declared cluster for tests. It applies LayoutSteps at once, and fails the test if a
// step breaks a rule of the ledger or takes a needed copy from a shard.
#ifndef SLOTMESH_ADMIN_DECLARED_TESTING_TEST_CLUSTER_H_
#define SLOTMESH_ADMIN_DECLARED_TESTING_TEST_CLUSTER_H_

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "admin/declared/layout.h"
#include "admin/planning/database_plan.h"
#include "admin/planning/role_layout.h"
#include "admin/view/cluster_view.h"
#include "admin/view/testing/test_maps.h"
#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

class TestCluster {
 public:
  explicit TestCluster(Declaration declaration) : declared(declaration) {}

  // Adds a fresh member named db-ORDINAL.
  slots::NodeId Join(int ordinal, const std::string& zone, uint32_t machine = 0) {
    const auto id = NewId<slots::NodeId>();
    map.nodes.push_back({.id = id,
                         .ip = id.ToHex(),
                         .hostname = StrCat("db-", ordinal, ".test"),
                         .zone = zone,
                         .voter = true});
    states[id] = {.id = id, .boot = 1, .report = HealthReport()};
    machines.Set(id, machine);
    NewShard(id);
    size_ = std::max(size_, ordinal + 1);
    return id;
  }
  // A replica that is in sync takes over from a failed primary.
  void Fail(const slots::NodeId& id) {
    states[id].health = NodeHealth::kFailed;
    states[id].in_sync = false;
    slots::ShardInfo& shard = ShardOf(id);
    const auto heir = std::find_if(shard.replicas.begin(), shard.replicas.end(),
                                   [&](const slots::NodeId& one) { return states[one].in_sync; });
    if (shard.primary == id && heir != shard.replicas.end()) std::swap(shard.primary, *heir);
  }
  // Runs the stop hooks of all live members from that ordinal on.
  void ScaleDown(uint32_t limit) {
    size_ = static_cast<int>(limit);
    for (const slots::NodeInfo& node : map.nodes) {
      if (*OrdinalOf(NameIn(node.hostname)) < limit || !IsOnline(node.id)) continue;
      states[node.id].report->ordinal_limit = limit;
    }
  }
  void AddDatabase(const slots::NodeId& member) {
    const auto number = static_cast<uint32_t>(databases.size());
    databases.push_back({static_cast<slots::Slot>(slots::kSlotCount + number), {.number = number}});
    ShardOf(member).slots.Add(databases.back().slot);
  }
  void FinishCopies() {
    for (auto& [id, state] : states) {
      state.in_sync = IsOnline(id) && IsOnline(ShardOf(id).primary);
      state.replication_offset = state.in_sync ? 1 : 0;
    }
  }

  ClusterView View() {
    for (slots::ShardInfo& shard : map.shards) shard.in_sync = {shard.primary};
    ClusterView view{.map = TestMap(map), .machines = machines, .ok = true, .databases = databases};
    for (const auto& [id, state] : states) view.nodes.push_back(state);
    return view;
  }
  LayoutStep Next() { return planner.Step(declared, View(), may_form, now); }
  // Copies finish, and time passes, only when the planner waits.
  LayoutStep Step() {
    LayoutStep step = Next();
    std::map<slots::ShardId, int> before;
    for (const slots::ShardInfo& shard : map.shards) before[shard.id] = Copies(shard);
    Apply(step);
    const int needed = std::min(declared.shard_size(), size_);
    for (const slots::ShardInfo& shard : map.shards) {
      if (shard.slots.empty()) continue;
      EXPECT_GE(Copies(shard), std::min(before[shard.id], needed)) << step.text;
    }
    return step;
  }
  // Returns the last step, which is kNone unless the planner waits for good.
  LayoutStep Settle() {
    LayoutStep step;
    for (int steps = 0, idle = 0; idle < 4; ++steps) {
      step = Step();
      const bool rests = step.kind == Kind::kNone || step.kind == Kind::kWait;
      idle = rests ? idle + 1 : 0;
      if (steps < kStepsMax) continue;
      ADD_FAILURE() << "the planner never settles: " << step.text;
      break;
    }
    return step;
  }

  slots::NodeInfo& Node(const slots::NodeId& id) {
    return *std::find_if(map.nodes.begin(), map.nodes.end(), [&](auto& n) { return n.id == id; });
  }
  slots::ShardInfo& Shard(const slots::ShardId& id) {
    return *std::find_if(map.shards.begin(), map.shards.end(), [&](auto& s) { return s.id == id; });
  }
  slots::ShardInfo& ShardOf(const slots::NodeId& id) { return Shard(Node(id).shard); }
  bool IsOnline(const slots::NodeId& id) { return states[id].health == NodeHealth::kOnline; }

  Declaration declared;
  bool may_form = true;
  LayoutPlanner planner;
  absl::Time now = absl::UnixEpoch();
  slots::SlotMapData map;
  slots::Machines machines;
  std::map<slots::NodeId, NodeState> states;
  std::vector<slots::WholeDatabase> databases;  // All are empty.
  int moved_slots = 0;

 private:
  using Kind = LayoutStep::Kind;
  static constexpr int kStepsMax = 1000;

  template <typename Id>
  Id NewId() {
    std::string bytes = StrCat(++last_id_ * 7919 % 10007);  // Ids sort unlike ordinals.
    bytes.resize(20, '.');
    return Id::FromBytes(bytes);
  }
  int Copies(const slots::ShardInfo& shard) {
    const auto in_sync = [&](const slots::NodeId& id) { return states[id].in_sync; };
    return (IsOnline(shard.primary) ? 1 : 0) +
           static_cast<int>(std::count_if(shard.replicas.begin(), shard.replicas.end(), in_sync));
  }
  void NewShard(const slots::NodeId& id) {
    Node(id).shard = NewId<slots::ShardId>();
    map.shards.push_back({.id = Node(id).shard, .primary = id, .primary_boot = 1});
  }
  void LeaveShard(const slots::NodeId& id) {
    slots::ShardInfo& shard = ShardOf(id);
    states[id].in_sync = false;
    if (std::erase(shard.replicas, id) == 1) return;
    EXPECT_TRUE(shard.slots.empty() && shard.replicas.empty());
    std::erase_if(map.shards, [&](const slots::ShardInfo& one) { return one.primary == id; });
  }
  // The moves that the reconciler makes for the step.
  Plan MovesOf(const LayoutStep& step) {
    ClusterLoad load;
    for (const slots::ShardInfo& shard : map.shards) {
      load.push_back({.shard = shard.id});
      for (const slots::WholeDatabase& one : databases) {
        if (shard.slots.Contains(one.slot)) load.back().databases.push_back({one.slot, one.name});
      }
    }
    if (step.kind == Kind::kDrainDatabases) {
      return PlanDatabaseDrain(load, step.node.shard, step.receivers).value();
    }
    if (step.kind != Kind::kSpreadDatabases) return step.plan;
    Plan plan = PlanDatabaseSpread(load, step.receivers, /*threshold_percent=*/0);
    plan.insert(plan.end(), step.plan.begin(), step.plan.end());
    return plan;
  }
  static bool GivesSlotsTo(const LayoutStep& step, const std::vector<slots::ShardId>& shards) {
    return std::ranges::any_of(
        step.plan, [&](const Move& move) { return std::ranges::contains(shards, move.to); });
  }

  void Apply(const LayoutStep& step) {
    for (const auto& [id, shard] : step.replicas) {
      LeaveShard(id);
      Node(id).shard = shard;
      Shard(shard).replicas.push_back(id);
    }
    if (!step.plan.empty()) EXPECT_FALSE(GivesSlotsTo(step, ShardsToSeparate(View()))) << step.text;
    for (const Move& move : MovesOf(step)) {
      Shard(move.to).slots |= move.slots;
      if (move.from.is_zero()) continue;
      EXPECT_TRUE(IsOnline(Shard(move.from).primary) && IsOnline(Shard(move.to).primary));
      Shard(move.from).slots -= move.slots;
      moved_slots += move.slots.count();
    }
    const slots::NodeId id = step.node.id;
    if (step.kind == Kind::kDetach || step.kind == Kind::kRemove) LeaveShard(id);
    if (step.kind == Kind::kDetach) NewShard(id);
    if (step.kind == Kind::kRemove) {
      std::erase_if(map.nodes, [&](const slots::NodeInfo& node) { return node.id == id; });
      states.erase(id);
    } else if (step.kind == Kind::kPromote) {
      EXPECT_TRUE(states[id].in_sync);
      slots::ShardInfo& shard = ShardOf(id);
      std::swap(shard.primary, *std::find(shard.replicas.begin(), shard.replicas.end(), id));
      FinishCopies();
    } else if (step.kind == Kind::kWait || step.kind == Kind::kNone) {
      FinishCopies();
      now += LayoutPlanner::kSpareWait;
    }
  }

  int last_id_ = 0;
  int size_ = 0;  // The number of members that are to stay.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DECLARED_TESTING_TEST_CLUSTER_H_
