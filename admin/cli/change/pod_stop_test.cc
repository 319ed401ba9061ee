#include "admin/cli/change/pod_stop.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::Each;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr absl::Duration kLinger = absl::Hours(1);

// The pod has ordinal 5. Its node is a primary with one replica.
class PodStopTest : public testing::Test {
 protected:
  PodStopTest() {
    for (const char* role : {"primary", "replica"}) {
      wire::Node& node = *status_.add_nodes();
      node.set_id(role);
      node.set_role(role);
      node.set_myself(node.role() == "primary");
      node.set_health("online");
      node.set_link("up");
      node.set_replication_offset(1);
    }
  }

  absl::StatusOr<std::string> Stop() {
    const auto scale_down = [this](uint32_t limit) {
      limits_sent_.push_back(limit);
      return elapsed_ >= leaves_after_;
    };
    const auto take_over = [this](const wire::Node&) {
      status_.mutable_nodes(0)->set_role("replica");
      return absl::OkStatus();
    };
    return PrepareToStop(5, kLinger,
                         {.read_limit = [this] { return elapsed_ < kChange ? first_ : later_; },
                          .scale_down = scale_down,
                          .status = [this] { return status_; },
                          .take_over = take_over,
                          .claim_stop = [this] { return elapsed_ < spared_after_ ? "x" : ""; },
                          .report = [this](const std::string& line) { lines_.push_back(line); },
                          .now = [this] { return absl::UnixEpoch() + elapsed_; },
                          .sleep = [this](absl::Duration time) { elapsed_ += time; }});
  }
  void ExpectOnlyAHandOver() {
    EXPECT_THAT(limits_sent_, IsEmpty());
    EXPECT_EQ(status_.nodes(0).role(), "replica");
    EXPECT_GE(elapsed_, kLinger);
  }

  // The API server's answers before and after kChange.
  static constexpr absl::Duration kChange = absl::Seconds(5);
  absl::StatusOr<uint32_t> first_ = 6;
  absl::StatusOr<uint32_t> later_ = 6;
  absl::Duration leaves_after_ = absl::Minutes(10);
  absl::Duration spared_after_;
  absl::Duration elapsed_;
  std::vector<std::string> lines_;
  wire::ClusterStatus status_;
  std::vector<uint32_t> limits_sent_;
};

TEST_F(PodStopTest, ARestartOnlyHandsOver) {
  EXPECT_THAT(*Stop(), HasSubstr("has taken over"));
  ExpectOnlyAHandOver();
}

TEST_F(PodStopTest, AScaleToZeroKeepsTheMember) {
  first_ = 0;
  EXPECT_TRUE(Stop().ok());
  ExpectOnlyAHandOver();
}

TEST_F(PodStopTest, ADeletedStatefulSetKeepsTheMember) {
  first_ = absl::NotFoundError("404");
  EXPECT_TRUE(Stop().ok());
  ExpectOnlyAHandOver();
}

TEST_F(PodStopTest, ASilentApiServerKeepsTheMemberAndFailsTheHook) {
  first_ = later_ = absl::UnavailableError("it is silent");
  EXPECT_EQ(Stop().status().message(), "the node stays a member, because it is silent");
  ExpectOnlyAHandOver();
}

TEST_F(PodStopTest, APodBeyondTheSizeWaitsUntilItHasLeft) {
  first_ = absl::UnavailableError("it is silent");
  later_ = 5;
  EXPECT_THAT(*Stop(), HasSubstr("has left"));
  EXPECT_THAT(limits_sent_, Each(5));
  EXPECT_EQ(elapsed_, leaves_after_);
}

TEST_F(PodStopTest, AScaleDownContinuesWhenTheApiServerFallsSilent) {
  first_ = 4;
  later_ = absl::UnavailableError("it is silent");
  EXPECT_THAT(*Stop(), HasSubstr("has left"));
}

TEST_F(PodStopTest, AScaleUpWithdrawsTheScaleDown) {
  first_ = 4;
  EXPECT_THAT(*Stop(), HasSubstr("has taken over"));
  EXPECT_EQ(limits_sent_.front(), 4);
  EXPECT_EQ(limits_sent_.back(), 0);
}

TEST_F(PodStopTest, ARestartWaitsUntilTheClusterCanSpareTheMemberAndSaysWhyOnce) {
  spared_after_ = absl::Minutes(20);
  later_ = absl::UnavailableError("the API server is silent");
  Stop().IgnoreError();
  EXPECT_GE(elapsed_, spared_after_ + kLinger);
  EXPECT_THAT(lines_, testing::ElementsAre("The stop waits, because x."));
}

TEST_F(PodStopTest, TheWaitEndsWhenAllPodsStop) {
  spared_after_ = absl::InfiniteDuration();
  for (const absl::StatusOr<uint32_t>& answer : std::vector<absl::StatusOr<uint32_t>>{
           0, absl::NotFoundError(""), absl::PermissionDeniedError("")}) {
    later_ = answer;
    elapsed_ = absl::ZeroDuration();
    Stop().IgnoreError();
    EXPECT_GE(elapsed_, kChange + kLinger);
    EXPECT_LT(elapsed_, 2 * kChange + kLinger);
  }
}

TEST_F(PodStopTest, AScaleDownDuringTheWaitRemovesTheMember) {
  spared_after_ = absl::InfiniteDuration();
  later_ = 5;
  EXPECT_THAT(*Stop(), HasSubstr("has left"));
}

TEST_F(PodStopTest, AHandOverDoesNotWaitForADeadReplica) {
  status_.mutable_nodes(1)->set_health("failed");
  EXPECT_THAT(*Stop(), HasSubstr("No replica"));
  EXPECT_EQ(elapsed_, kLinger);
}

TEST_F(PodStopTest, TheWaitForACopyIsBounded) {
  status_.mutable_nodes(1)->set_link("syncing");
  EXPECT_THAT(std::string(Stop().status().message()), HasSubstr("no replica has a copy yet"));
  EXPECT_EQ(elapsed_, kNodePatience);
}

}  // namespace
}  // namespace slotmesh::admin
