#include "node/member/engine_waits.h"

#include <optional>
#include <thread>
#include <utility>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

using NumberCallback = EngineWaits::Callback<int>;

TEST(EngineWaitsTest, AWaitReturnsWhatAnotherThreadDelivers) {
  EngineWaits waits;
  std::jthread engine;
  const auto start = [&](NumberCallback done) { engine = std::jthread(std::move(done), 7); };
  EXPECT_EQ(waits.Await<int>(start, absl::InfiniteDuration()), 7);
}

TEST(EngineWaitsTest, ALateResultReachesNoOtherWaitAndMayOutliveTheObject) {
  NumberCallback late;
  {
    EngineWaits waits;
    const auto keep = [&](NumberCallback done) { late = std::move(done); };
    EXPECT_EQ(waits.Await<int>(keep, absl::ZeroDuration()), std::nullopt);
    EXPECT_FALSE(waits.stopped());
    const auto answer_the_first = [&](const NumberCallback&) { late(1); };
    EXPECT_EQ(waits.Await<int>(answer_the_first, absl::ZeroDuration()), std::nullopt);
  }
  late(2);
}

TEST(EngineWaitsTest, StopEndsRunningAndLaterWaits) {
  EngineWaits waits;
  std::jthread engine;
  const auto stop = [&](const NumberCallback&) { engine = std::jthread([&] { waits.Stop(); }); };
  EXPECT_EQ(waits.Await<int>(stop, absl::InfiniteDuration()), std::nullopt);
  EXPECT_TRUE(waits.stopped());
  EXPECT_EQ(waits.Await<int>([](const NumberCallback&) {}, absl::InfiniteDuration()), std::nullopt);
}

}  // namespace
}  // namespace slotmesh::node
