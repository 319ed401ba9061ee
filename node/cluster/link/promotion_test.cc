#include "node/cluster/link/promotion.h"

#include <vector>

#include "gtest/gtest.h"
#include "node/cluster/control/testing/machine_sim.h"

namespace slotmesh::node {
namespace {

// Node 0 is the primary, and nodes 1 to 4 are in sync. Node 3 seems dead. Node 4 has restarted.
class PromotionTest : public testing::Test {
 protected:
  using Nodes = std::vector<int>;

  PromotionTest() {
    log_.AddPrimary(0, 0, slots::SlotSet::Of(0, 9));
    for (int node = 1; node <= 4; ++node) log_.AddReplica(node, 0);
    log_.Restart(4);
  }

  static bool IsAlive(const slots::NodeId& node) { return node != machine_sim::NodeOf(3); }
  const ledger::View& view() const { return log_.view(); }
  const slots::ShardInfo& shard() const { return log_.shard(0); }
  ledger::NodeBoot Process(int node) const {
    return {machine_sim::NodeOf(node), view().BootOf(machine_sim::NodeOf(node))};
  }
  // The set after the ledger has applied `change`. Empty if the ledger refuses it.
  Nodes SetAfter(const ledger::Change& change) const {
    machine_sim::Log log = log_;
    Nodes set;
    if (!log.Apply(change).ok()) return set;
    for (const slots::NodeId& member : log.shard(0).in_sync) set.push_back(member.bytes()[0] - 1);
    return set;
  }

  machine_sim::Log log_;
};

TEST_F(PromotionTest, Safety36EveryPromotionKeepsASyncedSetWithoutItsEndedProcesses) {
  log_.SetSynced(0, true);
  const Nodes kept = {0, 1, 2, 3};
  EXPECT_EQ(SetAfter(PromoteOnFailure(view(), shard(), Process(1), IsAlive)), kept);
  EXPECT_EQ(SetAfter(PromoteOnRequest(view(), shard(), Process(1), IsAlive)), kept);
  EXPECT_EQ(SetAfter(PromoteByForce(view(), shard(), Process(1))), kept);
  EXPECT_EQ(SetAfter(PromoteWithLoss(view(), shard(), Process(1))), kept);
  log_.Restart(0);
  EXPECT_EQ(SetAfter(ResumePrimary(view(), shard(), Process(0), IsAlive)), kept);
}

TEST_F(PromotionTest, Safety36OnlyAnAcceptedLossPromotesAnOutsiderAndItStartsAlone) {
  log_.SetSynced(0, true);
  EXPECT_FALSE(MayBePromoted(view(), shard(), Process(4)));
  EXPECT_EQ(SetAfter(PromoteOnFailure(view(), shard(), Process(4), IsAlive)), Nodes());
  EXPECT_EQ(SetAfter(PromoteOnRequest(view(), shard(), Process(4), IsAlive)), Nodes());
  EXPECT_EQ(SetAfter(PromoteByForce(view(), shard(), Process(4))), Nodes());
  EXPECT_EQ(SetAfter(PromoteWithLoss(view(), shard(), Process(4))), Nodes{4});
}

TEST_F(PromotionTest, AnAsyncSetKeepsTheMembersThatTheCauseAllows) {
  EXPECT_EQ(SetAfter(PromoteOnFailure(view(), shard(), Process(1), IsAlive)), (Nodes{1, 2}));
  EXPECT_EQ(SetAfter(PromoteOnRequest(view(), shard(), Process(1), IsAlive)), (Nodes{0, 1, 2}));
  EXPECT_EQ(SetAfter(PromoteByForce(view(), shard(), Process(4))), Nodes{4});
  EXPECT_EQ(SetAfter(PromoteWithLoss(view(), shard(), Process(1))), Nodes{1});
  log_.Restart(0);
  EXPECT_EQ(SetAfter(ResumePrimary(view(), shard(), Process(0), IsAlive)), (Nodes{0, 1, 2}));
}

TEST_F(PromotionTest, AReplicaThatOptsOutIsPromotedOnlyWhenAsked) {
  slots::NodeInfo replica = machine_sim::InfoOf(1);
  EXPECT_TRUE(MayBePromotedUnasked(view(), shard(), replica));
  replica.labels.no_failover = true;
  EXPECT_FALSE(MayBePromotedUnasked(view(), shard(), replica));
  EXPECT_TRUE(MayBePromoted(view(), shard(), Process(1)));
}

}  // namespace
}  // namespace slotmesh::node
