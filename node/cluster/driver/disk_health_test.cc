#include "node/cluster/driver/disk_health.h"

#include <gtest/gtest.h>

namespace slotmesh::node {
namespace {

TEST(DiskHealthTest, ThreeSlowSyncsInARowAreSlowAndAQuickOneEndsThat) {
  DiskHealth health;
  for (const bool slow : {false, false, true, true}) {
    health.NoteSync(DiskHealth::kSlowSync);
    EXPECT_EQ(health.At({}).slow, slow);
    EXPECT_TRUE(health.needs_probe());
  }
  health.NoteSync(absl::Milliseconds(5));
  EXPECT_FALSE(health.At({}).slow);
  EXPECT_FALSE(health.needs_probe());
}

TEST(DiskHealthTest, AWriteThatHangsIsSlowBeforeItEnds) {
  DiskHealth health;
  health.Begin(absl::Seconds(10));
  EXPECT_FALSE(health.At(absl::Seconds(12)).slow);
  EXPECT_TRUE(health.At(absl::Seconds(13)).slow);
  EXPECT_EQ(health.At(absl::Seconds(70)).sync_time, absl::Minutes(1));
  health.End(absl::Seconds(70), /*was_sync=*/false);
  EXPECT_FALSE(health.At(absl::Seconds(99)).slow);
}

TEST(DiskHealthTest, ANearlyFullDiskHasLittleRoomInShareAndInBytes) {
  const auto nearly_full = [](uint64_t free_mb, uint64_t total_mb) {
    DiskHealth health;
    health.set_space(DiskSpace{free_mb << 20, total_mb << 20});
    return health.At({}).nearly_full;
  };
  EXPECT_TRUE(nearly_full(9, 100));
  EXPECT_FALSE(nearly_full(10, 100));
  EXPECT_TRUE(nearly_full(1023, 1'000'000));
  EXPECT_FALSE(nearly_full(1024, 1'000'000));
}

}  // namespace
}  // namespace slotmesh::node
