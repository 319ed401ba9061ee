#include "admin/service/layout_claim.h"

#include <deque>
#include <vector>

#include "admin/view/testing/fake_control.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::HasSubstr;

// This node is node 2. Each survey of the others takes the next of `surveys`, or finds nothing.
class SurveyedControl : public FakeControl {
 public:
  SurveyedControl() : FakeControl(TestMapData({"", "", ""})) {}

  absl::StatusOr<ClusterView> View() override {
    absl::StatusOr<ClusterView> view = FakeControl::View();
    view->myself = TestNode(2);
    return view;
  }
  std::vector<RunningChange> ChangesOfOthers() override {
    if (surveys.empty()) return {};
    const RunningChange next = surveys.front();
    surveys.pop_front();
    return {next};
  }

  std::deque<RunningChange> surveys;
};

class LayoutClaimTest : public testing::Test {
 protected:
  absl::Status Acquire() {
    return claim_.Acquire(control_, "slotmesh drain", [](absl::Duration) {});
  }

  SurveyedControl control_;
  LayoutClaim claim_;
};

TEST_F(LayoutClaimTest, Safety62AChangeOfAnyMemberIsNamedAndKeepsOthersOut) {
  control_.surveys = {{TestNode(3), "slotmesh reshard, by ann", /*has_begun=*/true}};
  EXPECT_THAT(Acquire().ToString(),
              HasSubstr("7002 is already changing the cluster: slotmesh reshard, by ann"));
  EXPECT_EQ(claim_.own().description, "");

  ASSERT_EQ(Acquire(), absl::OkStatus());
  EXPECT_TRUE(claim_.own().has_begun);
  EXPECT_THAT(Acquire().ToString(), HasSubstr("slotmesh drain"));
  EXPECT_THAT(claim_.CheckFree(control_).ToString(), HasSubstr("slotmesh drain"));
  claim_.Release();
  EXPECT_EQ(claim_.CheckFree(control_), absl::OkStatus());
}

TEST_F(LayoutClaimTest, Safety62OfTwoSimultaneousClaimsTheLowerIdWins) {
  control_.surveys = {{TestNode(1), "slotmesh reshard"}};
  EXPECT_FALSE(Acquire().ok());
  control_.surveys = {{TestNode(3), "slotmesh reshard"}, {TestNode(3), "slotmesh reshard"}};
  EXPECT_EQ(Acquire(), absl::OkStatus());
  EXPECT_TRUE(control_.surveys.empty()) << "it began before the other had withdrawn";
}

}  // namespace
}  // namespace slotmesh::admin
