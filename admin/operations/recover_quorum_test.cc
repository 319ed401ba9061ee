#include "admin/operations/recover_quorum.h"

#include "admin/view/testing/fake_control.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

// The asked node, a survivor and a lost member. The recovery takes no time.
struct RecoveringCluster : FakeControl {
  RecoveringCluster() : FakeControl({}) {}

  absl::Status RecoverQuorum(absl::Duration) override {
    recovered = true;
    return absl::OkStatus();
  }
  absl::StatusOr<ClusterView> View() override {
    slots::SlotMapData data;
    data.version.generation = recovered && waited >= follows_after ? 2 : 1;
    NodeState survivor{.id = TestNode(2), .report = HealthReport()};
    const bool follows = waited >= survivor_follows_after;
    survivor.report->Set(Symptom::kHasMajority, follows || has_stale_report);
    if (!follows && has_stale_report) survivor.heard_ago = waited + kPollEvery;
    return ClusterView{.myself = TestNode(1),
                       .map = TestMap(data),
                       .nodes = {survivor, {.id = TestNode(3), .health = NodeHealth::kSuspected}}};
  }
  absl::Duration TimeToReply() {
    const OperationEnvironment environment{.now = [&] { return absl::UnixEpoch() + waited; },
                                           .sleep = [&](absl::Duration time) { waited += time; },
                                           .cancelled = [] { return false; }};
    EXPECT_EQ(RecoverQuorumForAll(*this, environment), absl::OkStatus());
    return waited;
  }

  absl::Duration follows_after;
  absl::Duration survivor_follows_after;
  bool has_stale_report = false;
  bool recovered = false;
  absl::Duration waited;
};

TEST(RecoverQuorumTest, WaitsUntilTheAskedNodeFollows) {
  RecoveringCluster cluster;
  cluster.follows_after = absl::Seconds(1);
  EXPECT_EQ(cluster.TimeToReply(), absl::Seconds(1));
}

TEST(RecoverQuorumTest, WaitsUntilASurvivorReportsTheNewMajority) {
  for (const bool stale : {false, true}) {
    RecoveringCluster cluster;
    cluster.has_stale_report = stale;
    cluster.survivor_follows_after = absl::Seconds(2);
    EXPECT_EQ(cluster.TimeToReply(), absl::Seconds(2));
  }
}

TEST(RecoverQuorumTest, SucceedsIfASurvivorNeverFollows) {
  RecoveringCluster cluster;
  cluster.survivor_follows_after = absl::InfiniteDuration();
  EXPECT_EQ(cluster.TimeToReply(), kSurvivorsTimeout);
}

}  // namespace
}  // namespace slotmesh::admin
