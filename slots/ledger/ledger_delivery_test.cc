// The cost and the reach of the entries of a key-by-key move. No gossip runs in these clusters.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <vector>

#include "slots/ledger/testing/cluster_sim.h"

namespace slotmesh::ledger {
namespace {

using testing::Info;
using testing::Shard;

// Much shorter than the heartbeat (T/40) and the retry interval (T/10).
constexpr absl::Duration kNodeTimeout = absl::Seconds(60);
constexpr absl::Duration kPrompt = absl::Milliseconds(300);
constexpr int kSlots = 40;

class LedgerDeliveryTest : public ::testing::Test {
 protected:
  // Host 0 leads and owns all slots. Every other host is a member without a shard.
  void Form(int nodes) {
    cluster_ =
        std::make_unique<SimCluster>(SimOptions{.nodes = nodes, .node_timeout = kNodeTimeout});
    ASSERT_TRUE(Until([this] { return cluster_->Leader() == 0 && !view().members.empty(); }));
    for (int host = 1; host < nodes; ++host) {
      Do(0, MemberJoined{Info(static_cast<uint64_t>(host) + 1), Process(host).boot});
    }
    Do(0, ShardCreated{Shard(1), Process(0)});
    Do(0, SlotsAssigned{Shard(1), EpochOf(1), slots::SlotSet::All()});
    Settle();
  }
  void Settle() {
    ASSERT_TRUE(Until([this] { return cluster_->VotersComplete() && cluster_->Agreed(); }));
  }
  void MakeTarget(int host) {
    target_ = host;
    Do(0, ShardCreated{Shard(2), Process(host)});
    Settle();
    // The target asks for its lease and so learns who leads.
    ASSERT_TRUE(Until(
        [&] { return cluster_->ledger(host)->AdmitsWrites(cluster_->hosts().LocalNow(host)); }));
  }
  std::vector<int> Hosts(bool voters) {
    std::vector<int> hosts;
    for (int host = 1; host < cluster_->size(); ++host) {
      if (cluster_->ledger(host)->is_voter() == voters) hosts.push_back(host);
    }
    return hosts;
  }

  void Import(slots::Slot slot) {
    Do(target_, SlotOpened{slot, Shard(2), EpochOf(2), {}, SimCluster::IdOf(0)}, kPrompt);
  }
  void Migrate(slots::Slot slot, absl::Duration limit = kPrompt) {
    Do(0, SlotOpened{slot, Shard(1), EpochOf(1), SimCluster::IdOf(target_), {}}, limit);
  }
  void Reassign(slots::Slot slot) {
    Do(0,
       SlotsReassigned{slots::SlotSet::Of(slot, slot), Shard(1), EpochOf(1), Shard(2), EpochOf(2)},
       kPrompt);
  }
  // Returns the number of messages for each slot.
  double MoveSlots() {
    const uint64_t before = cluster_->messages_sent();
    for (slots::Slot slot = 0; slot < kSlots && !HasFatalFailure(); ++slot) {
      Import(slot);
      Migrate(slot);
      Reassign(slot);
      EXPECT_TRUE(Until([this] { return cluster_->Agreed(); }, kPrompt)) << "slot " << slot;
    }
    EXPECT_EQ(view().FindShard(Shard(2))->slots.count(), kSlots);
    return static_cast<double>(cluster_->messages_sent() - before) / kSlots;
  }

  const View& view() { return cluster_->reference().view(); }
  Epoch EpochOf(uint64_t shard) { return view().FindShard(Shard(shard))->epoch; }
  static NodeBoot Process(int host) {
    return {SimCluster::IdOf(host), static_cast<BootId>(host) + 1};
  }
  bool Until(const std::function<bool()>& done, absl::Duration limit = 20 * kNodeTimeout) {
    return cluster_->scheduler().RunUntil(done, limit);
  }
  void Do(int host, const Change& change, absl::Duration limit = kNodeTimeout) {
    const uint64_t answers = cluster_->answers();
    ASSERT_TRUE(cluster_->Propose(host, change));
    ASSERT_TRUE(Until([&] { return cluster_->answers() > answers; }, limit))
        << cluster_->Describe();
  }

  std::unique_ptr<SimCluster> cluster_;
  int target_ = 0;
};

TEST_F(LedgerDeliveryTest, ASlotCostsThreeVotersAboutTwelveMessages) {
  Form(3);
  MakeTarget(1);
  // IMPORTING takes 4, MIGRATING 2 and NODE 6. The rest are heartbeats.
  EXPECT_LT(MoveSlots(), 14);
}

TEST_F(LedgerDeliveryTest, ATargetWithoutAVoteNeverWaitsForARetry) {
  Form(8);
  MakeTarget(Hosts(/*voters=*/false).front());
  // IMPORTING takes 7, MIGRATING 4 and NODE 15. The rest are heartbeats, and repairs after a
  // message has overtaken another.
  EXPECT_LT(MoveSlots(), 34);
  EXPECT_EQ(cluster_->ledger(target_)->stats().proposals_repeated, 0U);
}

TEST_F(LedgerDeliveryTest, TheReplicasOfAShardLearnOfItsOpenSlotAtOnce) {
  Form(8);
  MakeTarget(Hosts(/*voters=*/false).front());
  std::vector<int> replicas = Hosts(/*voters=*/true);
  replicas.push_back(Hosts(/*voters=*/false).back());
  for (const int host : replicas) Do(0, ReplicaAssigned{Process(host), Shard(1), EpochOf(1)});
  Settle();
  Migrate(7);
  for (const int host : replicas) {
    EXPECT_TRUE(Until([&] { return cluster_->ledger(host)->view().opened.size() == 1; }, kPrompt));
  }
}

TEST_F(LedgerDeliveryTest, ADeadVoterDelaysAtMostTheFirstEntries) {
  for (const int dead : {1, 2}) {
    Form(4);
    const int voter = Hosts(/*voters=*/true)[dead - 1];
    MakeTarget(Hosts(/*voters=*/false).front());
    cluster_->hosts().Crash(voter);
    Migrate(0, kNodeTimeout / 40 + kPrompt);
    for (slots::Slot slot = 1; slot < kSlots; ++slot) Migrate(slot);
  }
}

TEST_F(LedgerDeliveryTest, AnOpenSlotSurvivesTheLeaderThatSentItToOneVoter) {
  Form(3);
  MakeTarget(1);
  Migrate(7);
  cluster_->hosts().Crash(0);
  for (const int host : {1, 2}) {
    EXPECT_TRUE(Until([&] { return cluster_->ledger(host)->view().opened.size() == 1; }));
  }
}

TEST_F(LedgerDeliveryTest, AllMembersLearnOfAnAssignedSlotAndABumpedEpochAtOnce) {
  Form(8);
  MakeTarget(Hosts(/*voters=*/false).front());
  const slots::SlotSet slot = slots::SlotSet::Of(9, 9);
  Do(0, SlotsUnassigned{Shard(1), EpochOf(1), slot});
  Settle();
  Do(target_, SlotsAssigned{Shard(2), EpochOf(2), slot}, kPrompt);
  EXPECT_TRUE(Until([this] { return cluster_->Agreed(); }, kPrompt));
  const Epoch before = EpochOf(1);
  Do(0, EpochBumped{Shard(1), before}, kPrompt);
  EXPECT_GT(EpochOf(1), before);
  EXPECT_TRUE(Until([this] { return cluster_->Agreed(); }, kPrompt));
}

TEST_F(LedgerDeliveryTest, OtherEntriesDoNotCountAsDelivered) {
  Form(3);
  MakeTarget(1);
  const Ledger& leader = *cluster_->ledger(0);
  const slots::MapVersion before = leader.view().map.version;
  Migrate(7);
  Reassign(7);
  EXPECT_TRUE(leader.IsDeliveredSince(before));
  Do(0, SlotsUnassigned{Shard(1), EpochOf(1), slots::SlotSet::Of(9, 9)});
  Migrate(8);
  EXPECT_FALSE(leader.IsDeliveredSince(before));
}

}  // namespace
}  // namespace slotmesh::ledger
