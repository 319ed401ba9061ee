#include "node/member/member_role.h"

#include <cstdint>
#include <optional>

#include "gtest/gtest.h"
#include "node/member/testing/member_world.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Member 1 is the primary of all slots, and member 2 is its in-sync replica.
class MemberRoleTest : public testing::Test, protected MemberWorld {
 protected:
  // cluster-replica-validity-factor node timeouts, and one repl-ping-replica-period.
  static constexpr int64_t kValidMillis = 10 * kNodeTimeoutMillis + 10'000;

  static ReplicaAddress AddressOf(int number) { return {.node = IdOf(number)}; }
  static int PrimaryPortOf(TestMember& member) {
    const PrimaryLink* link = member.node.replication().link();
    return link == nullptr ? 0 : link->port();
  }
  // Leaves the replica with a copy and without a link.
  void CopyAndDisconnect() {
    Replicate();
    ASSERT_EQ(primary_.node.Run({"SET", "k", "v"}), "+OK\r\n");
    Replicate();
    network().Cut();
  }
  void TickFor(int64_t millis) {
    for (; millis > 0; millis -= 500) {
      Advance(500);
      replica_.role.Tick();
    }
  }
  void HandOverTo(int number) {
    EXPECT_TRUE(primary_.role.HandOver(AddressOf(number), [this](bool ok) { promoted_ = ok; }));
  }

  TestMember& primary_ = AddPrimary(1);
  TestMember& replica_ = AddReplica(2, 1);
  std::optional<bool> promoted_;
};

TEST_F(MemberRoleTest, ReplicationFollowsThePrimaryOfTheMap) {
  EXPECT_EQ(PrimaryPortOf(primary_), 0);
  EXPECT_EQ(PrimaryPortOf(replica_), 7001);
  EXPECT_TRUE(primary_.role.ServesSlots());
  EXPECT_FALSE(replica_.role.ServesSlots());
  control().Promote(2, 1);
  Settle();
  EXPECT_EQ(PrimaryPortOf(primary_), 7002);
  EXPECT_EQ(PrimaryPortOf(replica_), 0);
  EXPECT_FALSE(primary_.role.ServesSlots());
  EXPECT_TRUE(replica_.role.ServesSlots());
}

TEST_F(MemberRoleTest, APrimaryWithoutSlotsServesNone) {
  EXPECT_FALSE(AddPrimary(3, {}).role.ServesSlots());
}

TEST_F(MemberRoleTest, ANodeFollowsNobodyUntilItsFilesAreLoaded) {
  TestMember& restarted = Restart(1);
  control().Promote(2, 1);
  Settle();
  EXPECT_EQ(PrimaryPortOf(restarted), 0);
  restarted.role.OnLoaded();
  EXPECT_EQ(PrimaryPortOf(restarted), 7002);
}

TEST_F(MemberRoleTest, Safety01AReplicaNamesItsProcessAndNotOnlyItsNode) {
  EXPECT_EQ(replica_.role.ProcessName(), StrCat(IdOf(2).ToHex(), ":1"));
  EXPECT_EQ(Restart(2).role.ProcessName(), StrCat(IdOf(2).ToHex(), ":2"));
}

TEST_F(MemberRoleTest, Safety07APrimaryAcknowledgesOnlyUntilItsLeaseEnds) {
  primary_.link.lease().Set(/*tenure=*/0, /*until_ns=*/2'000'000);
  EXPECT_EQ(primary_.engine.role->LeaseEndNanos(), 2'000'000);
  Advance(1);
  EXPECT_TRUE(primary_.engine.role->MayAcknowledge());
  Advance(1);
  EXPECT_FALSE(primary_.engine.role->MayAcknowledge());
  // For a node timeout after it has got its slots, a primary lets writes wait for a lease.
  Advance(primary_.engine.config.cluster_node_timeout);
  EXPECT_TRUE(primary_.node.Run({"SET", "k", "v"}).starts_with("-CLUSTERDOWN"));
}

TEST_F(MemberRoleTest, Safety11AReplyIsSafeOnceTheReplicaHasAcknowledgedIt) {
  MakeSynced(1);
  EXPECT_EQ(primary_.role.InSyncCopies(), 2);
  EXPECT_EQ(replica_.role.InSyncCopies(), 0);
  EXPECT_TRUE(primary_.role.HoldsReply(100));
  primary_.synced_writes.OnProgress(IdOf(2), /*boot=*/1, 99);
  EXPECT_FALSE(primary_.role.IsSafe(100));
  primary_.synced_writes.OnProgress(IdOf(2), /*boot=*/1, 100);
  EXPECT_TRUE(primary_.role.IsSafe(100));
}

TEST_F(MemberRoleTest, Safety11AnExcusedReplicaCountsUntilTheLedgerHasTakenItOut) {
  MakeSynced(1);
  SyncedWrites& writes = primary_.synced_writes;
  const auto never = [] { return false; };
  writes.SetHooks({.ask = [] {}, .ask_now = [] {}, .holds_replies = never, .hands_over = never});
  const auto copies_after = [&](int64_t millis) {
    for (; millis > 0; millis -= 100) {
      Advance(100);
      writes.OnProgress(IdOf(2), /*boot=*/1, 99);
      writes.Tick();
      Settle();
    }
    return primary_.role.InSyncCopies();
  };
  EXPECT_FALSE(writes.Excuse(IdOf(2))) << "min-in-sync needs it";
  primary_.Configure("min-in-sync", "1");
  EXPECT_FALSE(writes.Excuse(IdOf(1)));
  EXPECT_TRUE(writes.Excuse(IdOf(2)));
  EXPECT_FALSE(writes.IsSafe(100));
  EXPECT_EQ(copies_after(100), 1);
  EXPECT_TRUE(writes.IsSafe(100));
  EXPECT_EQ(copies_after(SyncedWrites::kExcusedMillis - 1000), 1);
  EXPECT_EQ(copies_after(2000), 2) << "it has not stopped after all";
}

TEST_F(MemberRoleTest, Safety14ARestartedPrimaryGivesNoCopyUntilItHasResumedItsShard) {
  EXPECT_TRUE(primary_.role.GivesCopies());
  EXPECT_FALSE(replica_.role.GivesCopies());
  TestMember& restarted = Restart(1);
  EXPECT_FALSE(restarted.role.GivesCopies());
  Commit(ledger::PrimaryBooted{.shard = shard(1).id,
                               .expected_epoch = shard(1).epoch,
                               .expected_in_sync_version = shard(1).in_sync_version,
                               .primary = {IdOf(1), 2},
                               .in_sync = {{IdOf(1), 2}}});
  EXPECT_TRUE(restarted.role.GivesCopies());
}

TEST_F(MemberRoleTest, Safety14APrimaryWithoutItsDataGivesNoCopy) {
  control().SetDataMissing(IdOf(1));
  Settle();
  EXPECT_FALSE(primary_.role.GivesCopies());
}

TEST_F(MemberRoleTest, Safety14WithoutAMajorityTheStoredViewSaysWhetherWritesWereSynced) {
  const auto map = control().state().map();
  primary_.stored_view = decided();
  EXPECT_FALSE(primary_.role.PromisesSyncedWrites());
  MakeSynced(1);
  EXPECT_TRUE(primary_.role.PromisesSyncedWrites());
  primary_.link.EditPictures([map](ClusterPicture& picture) { picture = {.remembered = map}; });
  EXPECT_FALSE(primary_.role.PromisesSyncedWrites());
  primary_.stored_view = decided();
  EXPECT_TRUE(primary_.role.PromisesSyncedWrites());
}

TEST_F(MemberRoleTest, Safety17AReplicaOffersNoOffsetUntilItHasACopy) {
  EXPECT_EQ(replica_.role.OfferedOffset(), 0U);
  CopyAndDisconnect();
  EXPECT_GT(replica_.role.OfferedOffset(), 1U);
  EXPECT_EQ(replica_.role.OfferedOffset(), primary_.role.OfferedOffset());
}

TEST_F(MemberRoleTest, AnAsyncReplicaOffersNoOffsetAfterItsLinkWasDownTooLong) {
  CopyAndDisconnect();
  Advance(kValidMillis);
  EXPECT_GT(replica_.role.OfferedOffset(), 0U);
  Advance(1);
  EXPECT_EQ(replica_.role.OfferedOffset(), 0U);
  replica_.Configure("cluster-replica-validity-factor", "0");
  EXPECT_GT(replica_.role.OfferedOffset(), 0U);
}

TEST_F(MemberRoleTest, AnAsyncReplicaOfADeadPrimaryIsValidOnceItKnowsThatItIsStillInSync) {
  CopyAndDisconnect();
  DeclareDead(1);
  Advance(kValidMillis);
  TickFor(500);
  EXPECT_EQ(replica_.role.OfferedOffset(), 0U);
  TickFor(2 * kValidMillis);
  EXPECT_GT(replica_.role.OfferedOffset(), 1U);
  const slots::ShardInfo& own = shard(1);
  Commit(ledger::InSyncChanged{
      own.id, own.epoch, own.in_sync_version, {{own.primary, own.primary_boot}}});
  EXPECT_EQ(replica_.role.OfferedOffset(), 0U);
}

TEST_F(MemberRoleTest, AnAsyncReplicaOfALivePrimaryExpiresEvenWithinTheSet) {
  CopyAndDisconnect();
  TickFor(2 * kValidMillis);
  EXPECT_EQ(replica_.role.OfferedOffset(), 0U);
}

TEST_F(MemberRoleTest, Safety13AMemberOfASyncedSetOffersItsOffsetHoweverLongItsLinkWasDown) {
  MakeSynced(1);
  CopyAndDisconnect();
  Advance(kValidMillis + 1);
  EXPECT_GT(replica_.role.OfferedOffset(), 1U);
  EXPECT_EQ(Restart(2).role.OfferedOffset(), 0U);
}

TEST_F(MemberRoleTest, Safety36AMemberOfASyncedSetOffersItsOffsetBeforeItReachesANewPrimary) {
  MakeSynced(1);
  CopyAndDisconnect();
  HandOverTo(2);
  Settle();
  ASSERT_EQ(PrimaryPortOf(primary_), 7002);
  EXPECT_GT(primary_.role.OfferedOffset(), 1U);
}

TEST_F(MemberRoleTest, Safety14AReplicaWithoutAnOffsetReportsTheKeysOfItsShard) {
  EXPECT_EQ(primary_.role.KeysWithoutOffset(), std::nullopt);
  EXPECT_EQ(replica_.role.KeysWithoutOffset(), 0U);
  replica_.Store("a");
  replica_.Store("b", /*database=*/3);
  replica_.Store("of another shard", /*database=*/slots::kSlotCount);
  EXPECT_EQ(replica_.role.KeysWithoutOffset(), 2U);
  Replicate();
  EXPECT_EQ(replica_.role.KeysWithoutOffset(), std::nullopt);
}

TEST_F(MemberRoleTest, Safety14AReplicaDoesNotReportToBeEmptyWhileItLoads) {
  TestMember& restarted = Restart(2);
  EXPECT_EQ(restarted.role.KeysWithoutOffset(), std::nullopt);
  restarted.role.OnLoaded();
  EXPECT_EQ(restarted.role.KeysWithoutOffset(), 0U);
  restarted.engine.loading.active = true;
  EXPECT_EQ(restarted.role.KeysWithoutOffset(), std::nullopt);
}

TEST_F(MemberRoleTest, Safety13OnlyAMemberOfTheSetMayTakeOverASyncedShard) {
  AddReplica(3, 1);
  EXPECT_TRUE(primary_.role.MayTakeOver(AddressOf(2)));
  MakeSynced(1);
  EXPECT_FALSE(primary_.role.MayTakeOver(AddressOf(2)));
  EXPECT_TRUE(primary_.role.MayTakeOver(AddressOf(3)));
  Restart(3);
  EXPECT_FALSE(primary_.role.MayTakeOver(AddressOf(3)));
}

TEST_F(MemberRoleTest, Safety28AReplicasAddressCountsOnlyIfItSendsNoId) {
  AddPrimary(3, {});
  EXPECT_TRUE(primary_.role.MayTakeOver({"127.0.0.1", 7002}));
  EXPECT_FALSE(primary_.role.MayTakeOver({"192.0.2.1", 7002}));
  EXPECT_TRUE(primary_.role.MayTakeOver({"192.0.2.1", 9999, IdOf(2)}));
  EXPECT_FALSE(primary_.role.MayTakeOver({"127.0.0.1", 7002, IdOf(3)}));
  EXPECT_FALSE(primary_.role.MayTakeOver(AddressOf(1)));
}

TEST_F(MemberRoleTest, AHandOverGivesUpTheLeaseAndEndsWithTheOldPrimaryAsAReplica) {
  int primary_port_when_done = 0;
  primary_.link.OnPicture(nullptr);
  primary_.role.HandOver(AddressOf(2), [&](bool ok) {
    promoted_ = ok;
    primary_port_when_done = PrimaryPortOf(primary_);
  });
  EXPECT_TRUE(primary_.link.lease_given_up());
  EXPECT_EQ(promoted_, std::nullopt);
  Settle();
  EXPECT_EQ(promoted_, true);
  EXPECT_EQ(primary_port_when_done, 7002);
  EXPECT_TRUE(primary_.link.lease_given_up());
}

TEST_F(MemberRoleTest, Safety11OnlySafeRepliesPassAndOnlyEarlyInAHandOver) {
  MakeSynced(1);
  primary_.synced_writes.OnProgress(IdOf(2), /*boot=*/1, 100);
  EXPECT_TRUE(primary_.role.HoldsReply(100));
  HandOverTo(2);
  EXPECT_FALSE(primary_.role.HoldsReply(100));
  EXPECT_TRUE(primary_.role.HoldsReply(101));
  primary_.engine.now_ms += primary_.engine.config.cluster_node_timeout;
  EXPECT_TRUE(primary_.role.HoldsReply(100));
}

TEST_F(MemberRoleTest, APrimaryResumesIfTheLedgerRefusesItsHandOver) {
  control().HoldProposals(true, /*answer_unavailable=*/false);
  HandOverTo(2);
  Restart(2);
  control().HoldProposals(false, /*answer_unavailable=*/false);
  Settle();
  EXPECT_EQ(promoted_, false);
  EXPECT_FALSE(primary_.link.lease_given_up());
  EXPECT_TRUE(primary_.role.ServesSlots());
}

TEST_F(MemberRoleTest, AHandOverToAnUnknownReplicaFailsAtOnceAndKeepsTheLease) {
  HandOverTo(4);
  EXPECT_EQ(promoted_, false);
  EXPECT_FALSE(primary_.link.lease_given_up());
}

TEST_F(MemberRoleTest, ARunningImportCountsAsStagedBeforeItsFirstKey) {
  EXPECT_FALSE(primary_.role.StagesMoves());
  primary_.imports_running = true;
  EXPECT_TRUE(primary_.role.StagesMoves());
}

TEST_F(MemberRoleTest, TheEngineMayBeSilentForLongerThanAScriptThatIsNotYetBusy) {
  primary_.Configure("busy-reply-threshold", "60000");
  primary_.role.EngineTurned();
  EXPECT_EQ(primary_.next_turn_within, absl::Milliseconds(60'000 + kNodeTimeoutMillis));
}

}  // namespace
}  // namespace slotmesh::node
