#include "admin/backup/slot_cover.h"

#include <random>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

backup::ShardState StateOfShard(const backup::ShardLayout& shard) {
  return {.shard = shard.id, .slots = shard.slots, .importing = shard.importing};
}

TEST(SlotCoverTest, EachSlotIsTakenOnceWhileSlotsMoveAndSnapshotsFail) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    std::mt19937_64 random(seed);
    backup::Layout now{
        .shards = {{"a", slots::SlotSet::Of(0, 4)}, {"b", slots::SlotSet::Of(5, 9)}}};
    SlotCover cover;
    std::vector<int> taken(10);
    for (backup::Layout asked = now;; asked = now) {
      const std::vector<SlotCover::Need> needs = cover.Plan(asked);
      if (needs.empty()) break;
      for (const SlotCover::Need& need : needs) {
        const auto slot = static_cast<slots::Slot>(random() % taken.size());
        const size_t target = random() % 2;
        now.shards[target].slots.Add(slot);
        now.shards[1 - target].slots.Remove(slot);
        const slots::SlotSet claimed =
            cover.Claim(need, StateOfShard(now.shards[need.shard->id == "a" ? 0 : 1]));
        random() % 3 == 0 ? cover.Release(need, claimed)
                          : claimed.ForEach([&](slots::Slot one) { ++taken[one]; });
      }
    }
    EXPECT_EQ(taken, std::vector<int>(taken.size(), 1)) << seed;
  }
}

TEST(SlotCoverTest, AnOpenSlotNeedsALaterSnapshotOfItsImporter) {
  const backup::Layout layout{.shards = {{"a", slots::SlotSet::Of(0, 1)}, {"b", {}, {1}}}};
  SlotCover cover;
  backup::ShardState source = StateOfShard(layout.shards[0]);
  source.open = {1};
  cover.Claim(cover.Plan(layout).at(0), source);
  const SlotCover::Need overlay = cover.Plan(layout).at(0);
  EXPECT_TRUE(overlay.overlay);
  cover.Release(overlay, cover.Claim(overlay, StateOfShard(*overlay.shard)));
  EXPECT_EQ(cover.Claim(cover.Plan(layout).at(0), StateOfShard(layout.shards[1])).ToString(), "1");
  EXPECT_TRUE(cover.Plan(layout).empty());
}

}  // namespace
}  // namespace slotmesh::admin
