#include "admin/operations/rotate_secret.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using RotationStep = node::SharedEdit::Kind;

struct RotatingCluster : ConfigControl {
  absl::StatusOr<node::SharedOutcome> Change(std::vector<node::SharedEdit> edits) override {
    steps.push_back(edits.at(0).kind);
    secrets.push_back(edits.at(0).value);
    node::SharedOutcome outcome{.secret = "drawn"};
    if (steps.size() == unconfirmed_step) outcome.pending = {"10.0.0.2:7000"};
    return outcome;
  }
  absl::StatusOr<ConfigReport> Report(bool) override { return absl::UnimplementedError(""); }
  absl::Status RequireModule(const ConfigReport::Module&, bool) override {
    return absl::UnimplementedError("");
  }
  absl::Status AwaitApplied() override { return absl::UnimplementedError(""); }
  bool IsBusExposed() const override { return false; }

  size_t unconfirmed_step = 0;  // From 1.
  std::vector<RotationStep> steps;
  std::vector<std::string> secrets;
};

TEST(RotateSecretTest, LaterStepsNameTheSecretThatTheFirstOneDrew) {
  RotatingCluster cluster;
  EXPECT_EQ(RotateSecret(cluster, "", /*keep_old=*/false), absl::OkStatus());
  EXPECT_THAT(cluster.steps,
              testing::ElementsAre(RotationStep::kAcceptSecret, RotationStep::kProveSecret,
                                   RotationStep::kRetireSecret));
  EXPECT_THAT(cluster.secrets, testing::ElementsAre("", "drawn", "drawn"));
}

TEST(RotateSecretTest, KeepOldRetiresNothing) {
  RotatingCluster cluster;
  EXPECT_EQ(RotateSecret(cluster, "", /*keep_old=*/true), absl::OkStatus());
  EXPECT_EQ(cluster.steps.back(), RotationStep::kProveSecret);
}

TEST(RotateSecretTest, Safety42NoStepFollowsOneThatAMemberHasNotConfirmed) {
  for (size_t step = 1; step <= 3; ++step) {
    RotatingCluster cluster;
    cluster.unconfirmed_step = step;
    const absl::Status status = RotateSecret(cluster, "", /*keep_old=*/false);
    EXPECT_THAT(std::string(status.message()), testing::HasSubstr("10.0.0.2:7000"));
    EXPECT_EQ(cluster.steps.size(), step);
  }
}

}  // namespace
}  // namespace slotmesh::admin
