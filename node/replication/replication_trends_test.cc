#include "node/replication/replication_trends.h"

#include <gtest/gtest.h>

namespace slotmesh::node {
namespace {

TEST(ReplicationTrendsTest, TheLagIsTheAgeOfTheOldestMissingWrite) {
  ReplicationTrends trends;
  EXPECT_EQ(trends.LagSeconds(0), 0);
  for (int64_t second = 1; second <= 1000; ++second) trends.Tick(second * 1000, second * 10);
  EXPECT_EQ(trends.LagSeconds(10'000), 0);
  EXPECT_EQ(trends.LagSeconds(9'899), 10);
  EXPECT_EQ(trends.LagSeconds(0), ReplicationTrends::kSamplesMax - 1);
  trends.Tick(1'001'000, 5);
  EXPECT_EQ(trends.LagSeconds(0), 0);
}

TEST(ReplicationTrendsTest, FullSyncsOfOnePeerAddUpUntilAQuietMinute) {
  constexpr int64_t kQuiet = ReplicationTrends::kQuietMillis;
  ReplicationTrends trends;
  trends.BeginFullSync("a");
  trends.BeginFullSync("b");
  EXPECT_EQ(trends.full_syncs_in_a_row(), 1U);
  for (int minute = 0; minute < 5; ++minute) {
    trends.ContinueFullSync("a");
    trends.Tick(minute * kQuiet, 0);
  }
  trends.BeginFullSync("a");
  trends.Tick(5 * kQuiet, 0);
  trends.Tick(6 * kQuiet - 1, 0);
  EXPECT_EQ(trends.full_syncs_in_a_row(), 2U);
  trends.Tick(6 * kQuiet, 0);
  EXPECT_EQ(trends.full_syncs_in_a_row(), 0U);
}

TEST(ReplicationTrendsTest, PeersPastTheLimitAreNotCounted) {
  ReplicationTrends trends;
  for (size_t i = 0; i < ReplicationTrends::kPeersMax; ++i) trends.BeginFullSync(std::to_string(i));
  for (const char* peer : {"late", "late", "late", "0"}) trends.BeginFullSync(peer);
  EXPECT_EQ(trends.full_syncs_in_a_row(), 2U);
}

}  // namespace
}  // namespace slotmesh::node
