#include "node/member/cluster_observer.h"

#include <optional>
#include <string>
#include <utility>

#include "admin/view/cluster_control.h"
#include "gtest/gtest.h"
#include "node/member/testing/member_world.h"

namespace slotmesh::node {
namespace {

using admin::NodeHealth;

// Member 2 observes. It is a primary without slots, and member 1 owns all slots.
class ClusterObserverTest : public testing::Test, protected MemberWorld {
 protected:
  admin::ClusterView View() {
    observer_.Tick();
    return observer_.BuildView();
  }
  NodeHealth HealthOfMember(int number) { return View().StateOf(IdOf(number)).health; }
  admin::HealthReport Gossiped() { return *admin::DecodeHealthReport(observer_.OwnReport()); }
  void HearFromMember1(const admin::HealthReport& report) {
    self_.link.EditPictures([bytes = admin::EncodeHealthReport(report)](ClusterPicture& picture) {
      picture.peers[0].report = bytes;
    });
  }
  // The observer has only the map of its files, as after a restart without a majority.
  void LoseCurrentMap() {
    self_.link.EditPictures([](ClusterPicture& picture) {
      const ClusterPicture before = std::exchange(picture, ClusterPicture());
      picture.remembered = before.map;
      picture.peers = before.peers;
      picture.has_majority = false;
    });
  }

  TestMember& owner_ = AddPrimary(1);
  TestMember& self_ = AddPrimary(2, {});
  ClusterObserver observer_{self_.health_sources(), self_.role};
};

TEST_F(ClusterObserverTest, TheViewHasAMeasuredOwnReportAndTheGossipedOnesOfPeers) {
  self_.Store("k");
  HearFromMember1({.version = "1.0.0", .keys = 42});
  const admin::ClusterView view = View();
  EXPECT_TRUE(view.StateOf(IdOf(2)).measured);
  EXPECT_EQ(view.StateOf(IdOf(2)).report.value().keys, 1U);
  EXPECT_FALSE(view.StateOf(IdOf(1)).measured);
  EXPECT_EQ(view.StateOf(IdOf(1)).report.value().keys, 42U);
}

TEST_F(ClusterObserverTest, APeersHealthFollowsGossip) {
  EXPECT_EQ(HealthOfMember(1), NodeHealth::kOnline);
  control().SetHealth(IdOf(1), gossip::State::kSuspect);
  Settle();
  EXPECT_EQ(HealthOfMember(1), NodeHealth::kSuspected);
  DeclareDead(1);
  EXPECT_EQ(HealthOfMember(1), NodeHealth::kFailed);
}

TEST_F(ClusterObserverTest, Safety27ARememberedMapIsShownButIsNotOk) {
  EXPECT_TRUE(View().ok);
  LoseCurrentMap();
  const admin::ClusterView view = View();
  EXPECT_TRUE(view.remembered);
  EXPECT_EQ(view.map->assigned_slots(), slots::kSlotCount);
  EXPECT_FALSE(view.ok);
}

TEST_F(ClusterObserverTest, ARememberedMemberIsOnlineOnlyWhileItIsConnected) {
  self_.link.EditPictures([](ClusterPicture& picture) { picture.peers[0].connected = false; });
  EXPECT_EQ(HealthOfMember(1), NodeHealth::kOnline);
  LoseCurrentMap();
  EXPECT_EQ(HealthOfMember(1), NodeHealth::kUnreachable);
  self_.link.EditPictures([](ClusterPicture& picture) { picture.peers[0].connected = true; });
  EXPECT_EQ(HealthOfMember(1), NodeHealth::kOnline);
}

TEST_F(ClusterObserverTest, Safety01ARestartedReplicaIsNotShownAsInSync) {
  AddReplica(3, 1);
  MakeSynced(1);
  EXPECT_TRUE(View().IsSynced(shard(1)));
  EXPECT_TRUE(View().StateOf(IdOf(3)).in_sync);
  Restart(3);
  EXPECT_FALSE(View().StateOf(IdOf(3)).in_sync);
}

TEST_F(ClusterObserverTest, AMemberWithoutAVoteShowsTheLedgerAsItsLeaderReportsIt) {
  admin::HealthReport report{.version = "1.0.0", .leader_term = 7, .leader_index = 90};
  report.Set(admin::Symptom::kHasMajority);
  HearFromMember1(report);
  const admin::LedgerState ledger = View().ledger;
  EXPECT_EQ(ledger.leader, IdOf(1));
  EXPECT_EQ(ledger.term, 7U);
  EXPECT_EQ(ledger.index, 90U);
}

TEST_F(ClusterObserverTest, AMoveOfTheLedgerHasTheProgressThatItsSourceReports) {
  const auto plan = slots::PlanId::FromBytes(std::string(20, 'a'));
  const auto ended = slots::PlanId::FromBytes(std::string(20, 'b'));
  Commit(ledger::MovePlanned{plan,
                             slots::SlotSet::Of(0, 9),
                             {shard(1).id, shard(1).epoch, 1},
                             {shard(2).id, shard(2).epoch, 1}});
  EXPECT_EQ(View().moves.at(0).keys, 0U);
  HearFromMember1(
      {.version = "1.0.0",
       .moves = {{.plan = plan, .keys = 5, .stalled = true}, {.plan = ended, .keys = 9}}});
  const admin::ClusterView view = View();
  ASSERT_EQ(view.moves.size(), 1U);
  EXPECT_EQ(view.moves[0].keys, 5U);
  EXPECT_TRUE(view.moves[0].stalled);
}

TEST_F(ClusterObserverTest, AScaleDownIsReportedUntilItsLeaseEnds) {
  observer_.ReportScaleDown(3);
  Advance(absl::ToInt64Milliseconds(admin::kScaleDownLease) - 1);
  EXPECT_EQ(Gossiped().ordinal_limit, 3U);
  Advance(1);
  EXPECT_EQ(Gossiped().ordinal_limit, 0U);
}

TEST_F(ClusterObserverTest, TheReportCarriesTheGravestFaultWithAnAddressThatFits) {
  const std::string address(admin::HealthReport::kAddressBytesMax, '1');
  self_.link.EditPictures([address](ClusterPicture& picture) {
    picture.faults = {{IdOf(1), PeerFault::Kind::kLinkBroken},
                      {IdOf(3), PeerFault::Kind::kDuplicate, address + "1"}};
  });
  EXPECT_EQ(Gossiped().fault, (PeerFault{IdOf(3), PeerFault::Kind::kDuplicate, address}));
}

}  // namespace
}  // namespace slotmesh::node
