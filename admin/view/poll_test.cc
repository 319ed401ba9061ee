#include "admin/view/poll.h"

#include <functional>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using ::testing::ElementsAre;

class PollTest : public ::testing::Test {
 protected:
  struct Clock {
    std::function<absl::Time()> now;
    std::function<void(absl::Duration)> sleep;
  };

  int64_t second_ = 0;
  const Clock clock_{[this] { return absl::FromUnixSeconds(second_); },
                     [this](absl::Duration pause) { second_ += absl::ToInt64Seconds(pause); }};
  std::vector<int64_t> seconds_;
};

TEST_F(PollTest, TriesAtOnceAndLastAfterTheDeadline) {
  for (Poll poll(clock_, absl::Seconds(5), absl::Seconds(2)); poll.Next();)
    seconds_.push_back(second_);
  EXPECT_THAT(seconds_, ElementsAre(0, 2, 4, 6));
  EXPECT_EQ(second_, 6);
}

TEST_F(PollTest, TriesOnceWithoutAnyTime) {
  for (Poll poll(clock_, absl::ZeroDuration(), absl::Seconds(2)); poll.Next();)
    seconds_.push_back(second_);
  EXPECT_THAT(seconds_, ElementsAre(0));
}

TEST_F(PollTest, ProgressExtendsTheDeadline) {
  for (Poll poll(clock_, absl::Seconds(3), absl::Seconds(1)); poll.Next();) {
    if (second_ == 2) poll.ExtendDeadline();
  }
  EXPECT_EQ(second_, 5);
}

TEST_F(PollTest, AReportIsDueOnceInEachPeriod) {
  for (Poll poll(clock_, absl::Seconds(7), absl::Seconds(1)); poll.Next();) {
    if (poll.ReportIsDue(absl::Seconds(3))) seconds_.push_back(second_);
  }
  EXPECT_THAT(seconds_, ElementsAre(3, 6));
}

}  // namespace
}  // namespace slotmesh::admin
