#include "node/member/own_proposals.h"

#include <cstdint>
#include <optional>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/member/testing/member_world.h"

namespace slotmesh::node {
namespace {

class OwnProposalsTest : public testing::Test, protected MemberWorld {
 protected:
  static constexpr slots::Slot kSlotOfA = 15495;  // The hash slot of the key "a".
  static constexpr slots::Slot kWholeSlot = slots::kSlotCount;

  // Runs the proposals of this member from now on.
  OwnProposals& Drive(TestMember& member) {
    return proposals_.emplace(member.state, member.engine, member.log,
                              [this](uint64_t offset) { return offset <= durable_offset_; });
  }
  void Tick() {
    proposals_->Tick(/*has_loaded=*/true);
    Settle();
  }
  void AddDeletedDatabase(TestMember& owner) {
    const slots::DatabaseName name{"tenant", 0};
    Commit(ledger::DatabaseCreated{.name = name, .shard = shard(1).id, .slot = kWholeSlot});
    owner.Store("k", kWholeSlot);
    Commit(ledger::DatabaseDeleted{kWholeSlot, name});
  }
  // Restarts member 1 without its data. Member 2 is its replica, and has reported `replica_keys`.
  TestMember& RestartEmpty(uint64_t replica_keys) {
    AddPrimary(1);
    AddReplica(2, 1);
    TestMember& restarted = Restart(1);
    restarted.link.EditPictures([replica_keys](ClusterPicture& picture) {
      picture.data_missing = picture.map->ShardOf(IdOf(1))->primary == IdOf(1);
      picture.peers[0].held_keys = replica_keys;
    });
    return restarted;
  }
  // Member 1 loses its only slot to member 2 while it runs its proposals.
  void LoseLastSlot(TestMember& member) {
    const slots::SlotSet slot = slots::SlotSet::Of(0, 0);
    AddPrimary(2, slot.Complement().HashSlots());
    Drive(member);
    Tick();
    Commit(ledger::SlotsUnassigned{shard(1).id, shard(1).epoch, slot});
    Commit(ledger::SlotsAssigned{shard(2).id, shard(2).epoch, slot});
  }

  uint64_t durable_offset_ = UINT64_MAX;
  std::optional<OwnProposals> proposals_;
};

TEST_F(OwnProposalsTest, APrimaryClaimsTheSlotsOfItsKeysOnceAllFilesAreLoaded) {
  TestMember& member = AddPrimary(1, {});
  member.Store("a", /*database=*/2);
  Drive(member).Tick(/*has_loaded=*/false);
  member.engine.loading.active = true;
  Tick();
  EXPECT_TRUE(shard(1).slots.empty());
  member.engine.loading.active = false;
  Tick();
  EXPECT_EQ(shard(1).slots, slots::SlotSet::Of(kSlotOfA, kSlotOfA));
}

TEST_F(OwnProposalsTest, ALoneNodeHoldsUnownedKeysWhileItLoadsAndUntilItOwnsTheirSlots) {
  TestMember& member = AddPrimary(1, {});
  EXPECT_FALSE(Drive(member).HoldsUnownedKeys());
  member.engine.loading.active = true;
  EXPECT_TRUE(proposals_->HoldsUnownedKeys());
  member.engine.loading.active = false;
  member.Store("a");
  EXPECT_TRUE(proposals_->HoldsUnownedKeys());
  Tick();
  EXPECT_FALSE(proposals_->HoldsUnownedKeys());
}

TEST_F(OwnProposalsTest, KeysInAnotherShardsSlotsStayAndAreListedAsLeftovers) {
  TestMember& member = AddPrimary(1, slots::SlotSet::Of(0, 9999));
  AddPrimary(2, slots::SlotSet::Of(10000, 16383));
  member.Store("a");
  member.Store("b");
  Drive(member);
  Tick();
  EXPECT_EQ(member.engine.keyspace.size(), 2U);
  EXPECT_EQ(proposals_->LeftoverSlots(), slots::SlotSet::Of(kSlotOfA, kSlotOfA));
  Commit(ledger::SlotsUnassigned{shard(2).id, shard(2).epoch, shard(2).slots});
  EXPECT_TRUE(proposals_->LeftoverSlots().value_or(slots::SlotSet()).empty());
}

TEST_F(OwnProposalsTest, Safety14OnlyANodeWithoutPersistenceResumesEmptyByItself) {
  TestMember& restarted = RestartEmpty(/*replica_keys=*/0);
  Drive(restarted);
  Tick();
  EXPECT_FALSE(restarted.link.accepted_data());
  proposals_->NoteStartWithoutPersistence();
  Tick();
  EXPECT_TRUE(restarted.link.accepted_data());
}

TEST_F(OwnProposalsTest, Safety14AnEmptyPrimaryHandsItsShardToAReplicaWithKeys) {
  TestMember& restarted = RestartEmpty(/*replica_keys=*/5);
  Drive(restarted).NoteStartWithoutPersistence();
  Tick();
  EXPECT_EQ(shard(1).primary, IdOf(2));
  EXPECT_FALSE(restarted.link.accepted_data());
}

TEST_F(OwnProposalsTest, Safety32APrimaryConfirmsADeletionOnlyWhenItsDropIsDurable) {
  TestMember& member = AddPrimary(1);
  AddDeletedDatabase(member);
  durable_offset_ = member.engine.journal.data_offset();
  Drive(member);
  Tick();
  EXPECT_EQ(member.engine.keyspace.size(), 0U);
  EXPECT_THAT(member.log.lines, testing::Contains(testing::StartsWith("Dropping the 1 key of")));
  Tick();
  EXPECT_EQ(decided().leftovers.size(), 1U);
  durable_offset_ = member.engine.journal.data_offset();
  Tick();
  EXPECT_EQ(decided().leftovers.size(), 0U);
}

TEST_F(OwnProposalsTest, APrimaryDropsNoKeysWhileAHandOverPausesWrites) {
  TestMember& member = AddPrimary(1);
  AddDeletedDatabase(member);
  const int64_t now_ms = member.engine.now_ms;
  member.engine.pause.Start(Pause::Purpose::kFailover, Pause::Kind::kWrite, now_ms + 10, now_ms);
  Drive(member);
  Tick();
  EXPECT_EQ(member.engine.keyspace.size(), 1U);
  Advance(10);
  Tick();
  EXPECT_EQ(member.engine.keyspace.size(), 0U);
}

TEST_F(OwnProposalsTest, Safety33KeysInASlotThatWasNeverUsedBecomeADatabase) {
  TestMember& member = AddPrimary(1);
  member.Store("k", kWholeSlot + 5);
  Drive(member);
  Tick();
  EXPECT_EQ(member.engine.keyspace.size(), 1U);
  EXPECT_TRUE(shard(1).slots.Contains(kWholeSlot + 5));
}

TEST_F(OwnProposalsTest, APrimaryFollowsItsLastSlotOnlyWithAMajority) {
  TestMember& member = AddPrimary(1, slots::SlotSet::Of(0, 0));
  LoseLastSlot(member);
  member.link.EditPictures([](ClusterPicture& picture) { picture.has_majority = false; });
  Tick();
  EXPECT_TRUE(member.state.IsPrimary());
  member.link.EditPictures([](ClusterPicture& picture) { picture.has_majority = true; });
  Tick();
  EXPECT_EQ(member.state.self_shard()->primary, IdOf(2));
}

TEST_F(OwnProposalsTest, InADeclaredClusterAPrimaryDoesNotFollowItsLastSlot) {
  TestMember& member = AddPrimary(1, slots::SlotSet::Of(0, 0));
  member.Configure("cluster-primaries", "2");
  LoseLastSlot(member);
  Tick();
  EXPECT_TRUE(member.state.IsPrimary());
}

}  // namespace
}  // namespace slotmesh::node
