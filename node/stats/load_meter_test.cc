#include "node/stats/load_meter.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <random>

#include "node/stats/recent_keys.h"

namespace slotmesh::node {
namespace {

class LoadMeterTest : public testing::Test {
 protected:
  LoadMeterTest() { meter_.SetMode(LoadMeter::Mode::kSample); }

  // Each tenth of a second has `requests`. Every fourth one is for slot 1 and takes 8 µs, and the
  // others are for slot 2 and take 2 µs. Each costs the thread 1 µs more.
  void Serve(int seconds, int requests) {
    for (int tick = 0; tick < 10 * seconds; ++tick) {
      for (int i = 0; i < requests; ++i) Request(i % 4 == 0 ? 1 : 2, i % 4 == 0 ? 8 : 2);
      meter_.Tick(now_ms_ += 100, cpu_micros_);
    }
  }
  void Request(int slot, int64_t micros) {
    cpu_micros_ += micros + 1;
    if (!meter_.Picks(micros)) return;
    meter_.Add(slot, micros);
    ++samples_;
  }

  std::mt19937_64 random_{7};
  LoadMeter meter_{random_, /*micros_per_tick=*/1};
  int64_t now_ms_ = 0;
  int64_t cpu_micros_ = 0;
  int64_t samples_ = 0;
};

TEST_F(LoadMeterTest, AFewSamplesGiveTheRatesOfAPeriodicPattern) {
  Serve(30, 20'000);
  EXPECT_EQ(meter_.requests(), 6'000'000);
  EXPECT_LT(samples_, 32 * LoadMeter::kSamplesPerSecond);
  EXPECT_NEAR(meter_.RateOf(1).requests, 50'000, 1500);
  EXPECT_NEAR(meter_.RateOf(1).micros, 400'000, 12'000);
  EXPECT_NEAR(meter_.RateOf(2).micros, 300'000, 9000);
  EXPECT_NEAR(meter_.totals().overhead_micros, 200'000, 15'000);
  EXPECT_EQ(meter_.RateOf(3).requests, 0);
}

TEST_F(LoadMeterTest, ARareSlowRequestIsNeverMissed) {
  for (int second = 0; second < 60; ++second) {
    Request(9, 50'000);
    Serve(1, 5000);
  }
  EXPECT_NEAR(meter_.RateOf(9).micros, 50'000, 2500);
  EXPECT_NEAR(meter_.RateOf(9).requests, 1, 0.05);
}

TEST_F(LoadMeterTest, TheTimeThatARequestWaitsForACoreDoesNotCount) {
  for (int second = 0; second < 60; ++second) {
    Request(9, 50'000);
    cpu_micros_ -= 40'000;
    Serve(1, 400);
  }
  EXPECT_NEAR(meter_.RateOf(9).micros, 10'000, 1000);
  EXPECT_NEAR(meter_.RateOf(1).micros, 8000, 200);
}

TEST_F(LoadMeterTest, OneStallDoesNotMakeItsSlotHot) {
  Serve(30, 400);
  Request(9, 5'000'000);
  cpu_micros_ -= 5'000'000;
  Serve(1, 400);
  EXPECT_LT(meter_.RateOf(9).micros, meter_.RateOf(1).micros / 100);
}

TEST_F(LoadMeterTest, RatesFadeAndStayRightForHours) {
  Serve(3 * 3600, 8);
  EXPECT_NEAR(meter_.RateOf(1).requests, 20, 0.5);
  Serve(100, 0);
  EXPECT_LT(meter_.RateOf(1).requests, 0.2);
}

TEST_F(LoadMeterTest, ASlotThatHasJustArrivedShowsItsFullRate) {
  Serve(100, 0);
  meter_.Restart(*slots::SlotSet::ParseAny("1"));
  Serve(2, 400);
  EXPECT_NEAR(meter_.RateOf(1).requests, 1000, 30);
}

TEST_F(LoadMeterTest, WithoutSamplingItStillCountsAllRequests) {
  Serve(1, 100);
  meter_.SetMode(LoadMeter::Mode::kOff);
  Serve(1, 100);
  EXPECT_EQ(meter_.requests(), 2000);
  EXPECT_EQ(samples_, 1000);
  EXPECT_EQ(meter_.RateOf(1).requests, 0);
}

TEST(RecentKeysTest, AKeyIsKnownWithItsPlaceForTwoGenerations) {
  RecentKeys keys;
  keys.Add({3, 77}, std::string(1000, 'k'), 600, 6000, /*slow=*/true);
  keys.Tick(RecentKeys::kGenerationMillis, /*slow_factor=*/0.5);
  const std::vector<RecentKeys::Key> hottest = keys.Hottest(5, RecentKeys::kGenerationMillis);
  ASSERT_EQ(hottest.size(), 1);
  EXPECT_EQ(hottest[0].name.size(), RecentKeys::kNameBytesMax);
  EXPECT_EQ(std::pair(hottest[0].place.database, hottest[0].place.slot), std::pair(3, 77));
  EXPECT_EQ(hottest[0].requests, 20);
  EXPECT_EQ(hottest[0].nanos, 100);
  keys.Tick(2 * RecentKeys::kGenerationMillis, /*slow_factor=*/1);
  EXPECT_TRUE(keys.Hottest(5, 2 * RecentKeys::kGenerationMillis).empty());
}

}  // namespace
}  // namespace slotmesh::node
