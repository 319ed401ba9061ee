#include "node/member/engine_executor.h"

#include <thread>

#include "absl/status/statusor.h"
#include "boost/asio/executor_work_guard.hpp"
#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

class EngineExecutorTest : public testing::Test {
 protected:
  using Number = absl::StatusOr<int>;
  static constexpr EngineCallOptions kForever = {.timeout = absl::InfiniteDuration()};

  std::jthread RunTasks(int count) {
    return std::jthread([this, count, work = boost::asio::make_work_guard(io_)] {
      for (int i = 0; i < count; ++i) io_.run_one();
    });
  }

  boost::asio::io_context io_;
  int refreshes_ = 0;
  EngineExecutor executor_{io_, [this] { ++refreshes_; }};
};

TEST_F(EngineExecutorTest, ACallSeesAFreshClockAndNotTheResultOfALateCall) {
  const auto read = [this] { return refreshes_; };
  EXPECT_EQ(executor_.Call<Number>(read, {absl::ZeroDuration(), "late"}).status(),
            absl::DeadlineExceededError("late"));
  const std::jthread engine = RunTasks(2);
  EXPECT_EQ(executor_.Call<Number>(read, kForever).value_or(0), 2);
}

TEST_F(EngineExecutorTest, StopEndsRunningAndLaterCalls) {
  const std::jthread engine = RunTasks(1);
  const auto stop = [this](const auto&) { executor_.Stop(); };
  EXPECT_TRUE(absl::IsUnavailable(executor_.Await<absl::Status>(stop, kForever)));
  EXPECT_TRUE(absl::IsUnavailable(executor_.Call<absl::Status>(&absl::OkStatus, kForever)));
}

TEST_F(EngineExecutorTest, AnUrgentTaskRunsOnceWhetherTheLoopOrABusyCommandComesFirst) {
  int runs = 0;
  executor_.PostUrgent([&] { ++runs; });
  executor_.RunUrgent();
  EXPECT_EQ(runs, 1);
  EXPECT_EQ(refreshes_, 0);
  executor_.PostUrgent([&] { ++runs; });
  io_.run();
  EXPECT_EQ(runs, 2);
}

TEST_F(EngineExecutorTest, AStuckEngineCollectsABoundedNumberOfUrgentTasks) {
  size_t runs = 0;
  for (size_t i = 0; i < 2 * EngineExecutor::kUrgentTasksMax; ++i)
    executor_.PostUrgent([&] { ++runs; });
  EXPECT_EQ(io_.run(), 1u);
  EXPECT_EQ(runs, EngineExecutor::kUrgentTasksMax);
}

}  // namespace
}  // namespace slotmesh::node
