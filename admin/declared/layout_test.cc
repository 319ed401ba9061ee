#include "admin/declared/layout.h"

#include <algorithm>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "admin/declared/readiness.h"
#include "admin/declared/testing/test_cluster.h"
#include "admin/planning/primary_balance.h"
#include "admin/view/standing.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using Kind = LayoutStep::Kind;
using slots::NodeId;

constexpr Declaration kThreePairs{.primaries = 3, .replicas = 1, .auto_rebalance = true};

// Joins one member for each letter, which is its zone, and settles.
std::vector<NodeId> Grow(TestCluster& cluster, const std::string& zones) {
  std::vector<NodeId> ids;
  for (const char zone : zones) {
    ids.push_back(cluster.Join(static_cast<int>(cluster.map.nodes.size()), {zone}));
  }
  EXPECT_EQ(cluster.Settle().kind, Kind::kNone);
  return ids;
}

void ExpectLayout(TestCluster& cluster, int members) {
  const int shards = std::max(1, members / cluster.declared.shard_size());
  ASSERT_EQ(cluster.map.nodes.size(), members);
  ASSERT_EQ(cluster.map.shards.size(), shards);
  EXPECT_EQ(cluster.View().map->assigned_slots(), slots::kSlotCount);
  for (const slots::ShardInfo& shard : cluster.map.shards) {
    EXPECT_GE(shard.replicas.size(), std::min(cluster.declared.replicas, members - 1));
    EXPECT_NEAR(shard.slots.count() * shards, slots::kSlotCount, 0.021 * slots::kSlotCount);
  }
}

int ShardsInOneZone(TestCluster& cluster) {
  int count = 0;
  for (const slots::ShardInfo& shard : cluster.map.shards) {
    std::set<std::string> zones = {cluster.Node(shard.primary).zone};
    for (const NodeId& id : shard.replicas) zones.insert(cluster.Node(id).zone);
    if (zones.size() == 1) ++count;
  }
  return count;
}

TEST(Layout, SpreadsCopiesOverZonesForEveryOrderOfZones) {
  std::string zones = "aabbcc";
  do {
    SCOPED_TRACE(zones);
    TestCluster cluster(kThreePairs);
    Grow(cluster, zones);
    ExpectLayout(cluster, 6);
    EXPECT_EQ(ShardsInOneZone(cluster), 0);
    EXPECT_EQ(cluster.moved_slots, 0);
  } while (std::next_permutation(zones.begin(), zones.end()));
}

TEST(Layout, SpreadsCopiesOverMachinesWithinOneZone) {
  TestCluster cluster(kThreePairs);
  for (int i = 0; i < 6; ++i) cluster.Join(i, "a", /*machine=*/1 + i / 2);
  cluster.Settle();
  for (const slots::ShardInfo& shard : cluster.map.shards) {
    EXPECT_NE(cluster.machines.Of(cluster.Node(shard.primary)),
              cluster.machines.Of(cluster.Node(shard.replicas.at(0))));
  }
}

TEST(Layout, TheShardsOfAFourthMachineGetSlotsOnlyWithACopyElsewhere) {
  for (const int steps_between_joins : {0, 1, 3, 100}) {
    TestCluster cluster({.primaries = 6, .replicas = 1, .auto_rebalance = true});
    for (int i = 0; i < 12; ++i) cluster.Join(i, "", /*machine=*/1 + i / 4);
    cluster.Settle();
    for (int i = 12; i < 16; ++i) {
      cluster.Join(i, "", /*machine=*/4);
      for (int step = 0; step < steps_between_joins; ++step) cluster.Step();
    }
    EXPECT_EQ(cluster.Settle().kind, Kind::kNone);
    ExpectLayout(cluster, 16);
    const RoleLayout layout = RoleLayout::Of(cluster.View());
    for (size_t i = 0; i < layout.shards.size(); ++i) EXPECT_EQ(RiskOf(layout.PlacesOf(i)), 0);
    EXPECT_TRUE(FindEveningChain(layout).empty());
  }
}

TEST(Layout, SlotsWaitForAMemberThatLacksARequiredModule) {
  TestCluster cluster({.primaries = 3, .replicas = 0, .auto_rebalance = true});
  Grow(cluster, "abc");
  const NodeId added = cluster.Join(3, "a");
  cluster.states[added].lacked_modules = {"'search'"};
  EXPECT_EQ(cluster.Settle().text, "db-3.test lacks the required module 'search'");
  EXPECT_EQ(cluster.moved_slots, 0);
  cluster.states[added].lacked_modules.clear();
  EXPECT_EQ(cluster.Settle().kind, Kind::kNone);
  ExpectLayout(cluster, 4);
}

TEST(Layout, DatabasesFollowAChangeOfSizeAndOtherwiseStay) {
  TestCluster cluster(kThreePairs);
  const NodeId first = Grow(cluster, "abcabc").front();
  for (int i = 0; i < 4; ++i) cluster.AddDatabase(first);
  EXPECT_EQ(cluster.Settle().kind, Kind::kNone);
  EXPECT_EQ(cluster.moved_slots, 0);

  const NodeId added = Grow(cluster, "ab").front();
  ExpectLayout(cluster, 8);
  EXPECT_EQ(cluster.ShardOf(first).slots.WholeSlots().count(), 2);
  EXPECT_EQ(cluster.ShardOf(added).slots.WholeSlots().count(), 2);

  cluster.ScaleDown(6);
  EXPECT_EQ(cluster.Settle().kind, Kind::kNone);
  ExpectLayout(cluster, 6);
  for (const slots::WholeDatabase& database : cluster.databases) {
    EXPECT_NE(cluster.View().map->Owner(database.slot), nullptr);
  }
}

TEST(Layout, Safety29GivesNoSlotsWithoutTheSurvey) {
  TestCluster cluster(kThreePairs);
  cluster.may_form = false;
  for (int i = 0; i < 6; ++i) cluster.Join(i, "a");
  EXPECT_EQ(cluster.Settle().kind, Kind::kWait);
  EXPECT_EQ(cluster.View().map->assigned_slots(), 0);
}

TEST(Layout, CompletesAnInterruptedFormingButNotAnOperatorsWork) {
  TestCluster cluster(kThreePairs);
  Grow(cluster, "abcabc");
  cluster.map.shards[0].slots -= slots::SlotSet::Of(*cluster.map.shards[0].slots.First(),
                                                    *cluster.map.shards[0].slots.First());
  EXPECT_EQ(cluster.Settle().kind, Kind::kWait);
  cluster.map.shards[0].slots = {};
  EXPECT_EQ(cluster.Step().kind, Kind::kWait);
  EXPECT_EQ(cluster.Next().kind, Kind::kRebalance);
}

TEST(Layout, AFailedMemberStaysUntilAnotherTakesItsName) {
  TestCluster cluster(kThreePairs);
  const NodeId lost = Grow(cluster, "abcabc")[0];
  const slots::ShardId shard = cluster.Node(lost).shard;
  cluster.Fail(lost);
  EXPECT_EQ(cluster.Settle().kind, Kind::kNone);
  EXPECT_TRUE(cluster.states.contains(lost));
  const NodeId successor = cluster.Join(0, "a");
  cluster.Settle();
  ExpectLayout(cluster, 6);
  EXPECT_EQ(cluster.Node(successor).shard, shard);
  EXPECT_EQ(cluster.moved_slots, 0);
}

TEST(Layout, Safety30AShardWithoutAnyCopyKeepsItsSlots) {
  TestCluster cluster(kThreePairs);
  Grow(cluster, "abcabc");
  const slots::ShardInfo lost = cluster.map.shards[0];
  for (const NodeId& id : {lost.replicas[0], lost.primary}) {
    cluster.Fail(id);
    cluster.Join(static_cast<int>(*OrdinalOf(NameIn(cluster.Node(id).hostname))), "a");
  }
  EXPECT_EQ(cluster.Settle().kind, Kind::kWait);
  EXPECT_EQ(cluster.Shard(lost.id).slots, lost.slots);
  EXPECT_EQ(cluster.Shard(lost.id).primary, lost.primary);
}

TEST(Layout, ANewShardGetsSlotsOnlyIfDeclared) {
  TestCluster cluster({.primaries = 3, .replicas = 1});
  Grow(cluster, "abcabc");
  Grow(cluster, "ab");
  EXPECT_EQ(cluster.map.shards.size(), 4);
  EXPECT_EQ(cluster.moved_slots, 0);
  cluster.declared.auto_rebalance = true;
  cluster.Settle();
  ExpectLayout(cluster, 8);
  EXPECT_LE(cluster.moved_slots, slots::kSlotCount / 4);
}

TEST(Layout, SlotsThatTheBalancerHasMovedStayAndANewShardStillGetsItsShare) {
  TestCluster cluster(kThreePairs);
  Grow(cluster, "abcabc");
  cluster.declared.balances_load = true;
  const slots::SlotSet moved =
      cluster.map.shards[0].slots - *slots::SlotSet::ParseAny("0-99,5461-5560,10923-11022");
  cluster.map.shards[0].slots -= moved;
  cluster.map.shards[1].slots |= moved;
  EXPECT_EQ(cluster.Settle().kind, Kind::kNone);
  EXPECT_EQ(cluster.moved_slots, 0);
  Grow(cluster, "ab");
  EXPECT_NEAR(cluster.moved_slots, 4096, 1);
}

TEST(Layout, NewMembersOfOneZoneAreExchanged) {
  TestCluster cluster(kThreePairs);
  Grow(cluster, "abcabc");
  Grow(cluster, "aa");
  ExpectLayout(cluster, 8);
  EXPECT_EQ(ShardsInOneZone(cluster), 0);
}

TEST(Layout, AScaleDownKeepsCopiesInDifferentZones) {
  std::string zones = "aabbcc";
  do {
    for (const std::string last : {"ab", "bc", "ca"}) {
      SCOPED_TRACE(zones + last);
      TestCluster cluster(kThreePairs);
      Grow(cluster, zones + last);
      cluster.ScaleDown(6);
      EXPECT_EQ(cluster.Settle().kind, Kind::kNone);
      ExpectLayout(cluster, 6);
      EXPECT_EQ(ShardsInOneZone(cluster), 0);
    }
  } while (std::next_permutation(zones.begin(), zones.end()));
}

TEST(Layout, AMemberThatDiesWhileLeavingIsStillRemoved) {
  TestCluster cluster(kThreePairs);
  const NodeId last = Grow(cluster, "abcabca").back();
  cluster.ScaleDown(6);
  cluster.Fail(last);
  cluster.Settle();
  ExpectLayout(cluster, 6);
}

TEST(Layout, AMemberWithoutAStopHookIsRemovedBeforeTheOneThatReports) {
  TestCluster cluster(kThreePairs);
  const NodeId last = Grow(cluster, "abcabcab").back();
  cluster.ScaleDown(6);
  cluster.states[last].report->ordinal_limit = 0;
  cluster.Settle();
  ExpectLayout(cluster, 6);
}

// Machine 0 stands for one of its own.
void JoinAnywhere(TestCluster& cluster, int ordinal, std::mt19937_64& random) {
  const uint32_t machine = random() % 5;
  cluster.Join(ordinal, StrCat((machine == 0 ? random() : machine) % 3), machine);
}

// Returns the new number of members.
int Disturb(TestCluster& cluster, int members, std::mt19937_64& random) {
  const int change = 1 + static_cast<int>(random() % 4);
  const slots::NodeInfo victim = cluster.map.nodes[random() % members];
  const int ordinal = static_cast<int>(*OrdinalOf(NameIn(victim.hostname)));
  const bool has_copy = !cluster.ShardOf(victim.id).replicas.empty();
  const uint64_t kind = random() % 3;
  if (kind == 0 && has_copy) {
    cluster.Fail(victim.id);
    JoinAnywhere(cluster, ordinal, random);
    return members;
  }
  if (kind == 1 && members > change) {
    if (has_copy && change > 1 && ordinal >= members - change) cluster.Fail(victim.id);
    cluster.ScaleDown(members - change);
    return members - change;
  }
  for (int i = 0; i < change; ++i) {
    JoinAnywhere(cluster, members + i, random);
    for (uint64_t steps = random() % 4; steps > 0; --steps) cluster.Step();
  }
  return members + change;
}

void RunLayoutModel(uint64_t seed) {
  SCOPED_TRACE(StrCat("seed ", seed));
  std::mt19937_64 random(seed);
  TestCluster cluster({.primaries = 1 + static_cast<int>(random() % 3),
                       .replicas = static_cast<int>(random() % 3),
                       .auto_rebalance = true});
  int members = cluster.declared.members();
  for (int i = 0; i < members; ++i) JoinAnywhere(cluster, i, random);
  for (int round = 0; round < 6 && !testing::Test::HasFailure(); ++round) {
    if (round > 0) members = Disturb(cluster, members, random);
    for (uint64_t steps = random() % 20; steps > 0; --steps) cluster.Step();
    cluster.planner = {};  // Another member leads.
    const LayoutStep last = cluster.Settle();
    EXPECT_EQ(last.kind, Kind::kNone) << last.text;
    ExpectLayout(cluster, members);
  }
}

TEST(LayoutModel, Safety30ReachesTheDeclaredLayoutWithoutLosingACopy) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(60);
  for (uint64_t seed = seeds.first; seed < seeds.end() && !HasFailure(); ++seed)
    RunLayoutModel(seed);
}

TEST(LayoutModel, TwoNewShardsDoNotPassAnExtraMemberBackAndForth) { RunLayoutModel(3224); }

std::string WhyNotReady(TestCluster& cluster, const NodeId& id, Readiness* readiness = nullptr) {
  ClusterView view = cluster.View();
  view.myself = id;
  view.own_info = cluster.Node(id);
  Readiness fresh;
  return std::string((readiness != nullptr ? *readiness : fresh).Check(cluster.declared, view));
}

TEST(Standing, ASealedLogDoesNotDecide) {
  TestCluster cluster(kThreePairs);
  const NodeId id = cluster.Join(0, "a");
  ClusterView view = cluster.View();
  view.myself = id;
  EXPECT_EQ(StandingOf(view).history, History::kFresh);
  EXPECT_TRUE(StandingOf(view).decides);
  view.ledger.sealed = true;
  EXPECT_FALSE(StandingOf(view).decides);
}

TEST(Readiness, ASuccessorIsReadyOnlyWhenItHasReplacedItsPredecessor) {
  TestCluster cluster(kThreePairs);
  const NodeId lost = Grow(cluster, "abcabc")[0];
  cluster.Fail(lost);
  const NodeId successor = cluster.Join(0, "a");
  EXPECT_EQ(WhyNotReady(cluster, successor), "another member has this node's name");
  cluster.Step();
  EXPECT_EQ(WhyNotReady(cluster, successor), "this node has no role yet");
  cluster.Step();
  EXPECT_EQ(WhyNotReady(cluster, successor), "this replica is not in sync with its primary");
  cluster.FinishCopies();
  EXPECT_EQ(WhyNotReady(cluster, successor), "");
}

TEST(Readiness, MissingVotesDelayOnlyAMemberThatWasNeverReady) {
  TestCluster cluster(kThreePairs);
  const std::vector<NodeId> ids = Grow(cluster, "abcabc");
  Readiness veteran;
  EXPECT_EQ(WhyNotReady(cluster, ids[0], &veteran), "");
  cluster.Node(ids[1]).voter = cluster.Node(ids[2]).voter = false;
  EXPECT_EQ(WhyNotReady(cluster, ids[0], &veteran), "");
  EXPECT_EQ(WhyNotReady(cluster, ids[0]), "the ledger is adding voters");
}

}  // namespace
}  // namespace slotmesh::admin
