#include "admin/repository/shard_log.h"

#include <cstdint>
#include <optional>

#include "gtest/gtest.h"

namespace slotmesh::backup {
namespace {

// A run has one segment of 1,000 bytes for each second. Without a fork, it begins with a base.
class ShardLogTest : public ::testing::Test {
 protected:
  // Returns the run's end.
  Position Record(const RunId& run, int64_t seconds, const ShardState& state = {}) {
    uint64_t offset = state.fork.value_or(Position()).offset;
    if (!state.fork.has_value())
      objects_.bases.push_back({{{run, offset}, run.start_ms}, {.state = state}});
    objects_.states.push_back({run, {{offset + 1, run.start_ms, state}}});
    for (int64_t ms = run.start_ms; ms < run.start_ms + 1000 * seconds; ms += 1000, offset += 1000)
      objects_.segments.push_back({run, offset, offset + 1000, ms, ms + 999});
    return {run, offset};
  }
  std::optional<RunId> RunAt(int64_t ms, bool with_discarded = false) const {
    const std::optional<ShardLog::Cut> cut = ShardLog(objects_, with_discarded).Find(ms);
    return cut.has_value() ? std::optional(cut->run) : std::nullopt;
  }

  static constexpr RunId kFirst{0, 0, 100'000};
  ShardObjects objects_;
};

TEST_F(ShardLogTest, Safety50ACopyHidesOnlyItsOwnMomentsAndNoneOnceItIsOutranked) {
  const Position end = Record(kFirst, 60);
  const RunId copy = Record({0, 0, 110'000}, 10).run;
  EXPECT_EQ(RunAt(115'000), copy);
  EXPECT_EQ(RunAt(150'000), kFirst);
  EXPECT_EQ(ShardLog(objects_).CompetingRunOf(kFirst), copy);
  const RunId higher = Record({0, 1, 160'000}, 1, {.fork = end}).run;
  EXPECT_EQ(RunAt(115'000), kFirst);
  EXPECT_EQ(RunAt(115'000, /*with_discarded=*/true), copy);
  EXPECT_EQ(ShardLog(objects_).CompetingRunOf(higher), std::nullopt);
}

TEST_F(ShardLogTest, Safety50ARestartKeepsTheLineageButACopyDoesNot) {
  const Position end = Record(kFirst, 30);
  const RunId copy =
      Record({0, 1, 110'000}, 30, {.resumes = true, .resumed = {{kFirst, 5000}}}).run;
  EXPECT_EQ(RunAt(120'000, /*with_discarded=*/true), kFirst);
  const RunId live = Record({0, 1, 131'000}, 10, {.resumes = true, .resumed = end}).run;
  EXPECT_EQ(RunAt(120'000), kFirst);
  const ShardLog log(objects_);
  EXPECT_LT(log.Summarize(live).lineage_start_ms, log.Summarize(copy).lineage_start_ms);
  EXPECT_TRUE(log.StartsStale(copy));
  EXPECT_FALSE(log.StartsStale(live));
  EXPECT_EQ(RunAt(130'500), kFirst);
}

TEST_F(ShardLogTest, TheHistoryBeforeAReturnToOldDisksStays) {
  const RunId abandoned = Record({0, 5, 110'000}, 10, {.fork = Record(kFirst, 10)}).run;
  const Position live = Record({0, 1, 130'000}, 10);
  Record({0, 6, 140'000}, 1, {.fork = live});
  EXPECT_EQ(RunAt(115'000), abandoned);
  EXPECT_EQ(RunAt(125'000), std::nullopt);
  EXPECT_EQ(RunAt(135'000), live.run);
}

TEST_F(ShardLogTest, AWrongClockCostsOnlyItsOwnTime) {
  for (const int64_t wrong_ms : {1000, 9'000'000}) {
    objects_ = {};
    const Position wrong =
        Record({0, 1, wrong_ms}, 2, {.fork = Record(kFirst, 10), .clock_step_ms = 1});
    Record({0, 2, 112'000}, 8, {.fork = wrong, .clock_step_ms = 1});
    EXPECT_EQ(RunAt(105'000), kFirst);
    EXPECT_EQ(RunAt(111'000), std::nullopt);
    EXPECT_EQ(ShardLog(objects_).LastRestorable(), 119'999);
  }
}

TEST_F(ShardLogTest, ARestartLeavesAGapOnlyIfTheEarlierLogLacksItsEnd) {
  Record({0, 0, 120'000}, 1, {.resumes = true, .resumed = Record(kFirst, 10)});
  EXPECT_EQ(RunAt(115'000), kFirst);
  objects_.segments.erase(objects_.segments.begin() + 9);
  EXPECT_EQ(RunAt(115'000), std::nullopt);
  EXPECT_EQ(ShardLog(objects_).Holes().size(), 1U);
}

TEST_F(ShardLogTest, AnOverlappingSegmentHidesNoBase) {
  Record(kFirst, 10);
  objects_.bases[0].name = {{kFirst, 4800}, 104'800};
  objects_.segments.push_back({kFirst, 4500, 5500, 104'500, 105'499});
  EXPECT_EQ(RunAt(104'999), kFirst);
}

TEST_F(ShardLogTest, ALostSegmentOnEitherSideOfAForkIsAHole) {
  Record({0, 1, 110'000}, 10, {.fork = Record(kFirst, 10)});
  EXPECT_TRUE(ShardLog(objects_).Holes().empty());
  for (const int lost : {9, 10}) {
    ShardObjects damaged = objects_;
    damaged.segments.erase(damaged.segments.begin() + lost);
    EXPECT_EQ(ShardLog(damaged).Holes().size(), 1U) << lost;
  }
}

TEST_F(ShardLogTest, Safety51AnOutrankedRunThatStillRecordsIsNeeded) {
  Record(kFirst, 60);
  Record({0, 9, 110'000}, 10);
  EXPECT_EQ(ShardLog(objects_).NeededOffsets(115'000).at(kFirst), 0U);
}

TEST_F(ShardLogTest, Safety51AJumpOfTheClockUsesUpNoneOfTheRetention) {
  Record({0, 0, 9'000'000'000}, 1, {.fork = Record(kFirst, 100), .clock_step_ms = 1});
  EXPECT_EQ(ShardLog(objects_).MomentBefore(30'000), 169'999);
  EXPECT_EQ(ShardLog(objects_).MomentBefore(100'000), std::nullopt);
}

// Four segments, of which the first has a state. A base follows the third.
ShardObjects RunWithLateBase(const RunId& run) {
  return {.shard = kStandaloneShard,
          .segments = {{run, 0, 1, 10, 10, true},
                       {run, 1, 2, 20, 20},
                       {run, 2, 3, 30, 30},
                       {run, 3, 4, 40, 40}},
          .bases = {{{{run, 3}, 40}}},
          .states = {{run, {{1, 10, {.recorder = 1}}}}}};
}

TEST(MixedRunTest, Safety50ARunOfTwoRecordersGivesNoMomentAndIsPrunedOnlyAsAWhole) {
  const RunId run{0, 0, 10};
  ShardObjects objects = RunWithLateBase(run);
  objects.claims = {{run, 1}};
  EXPECT_TRUE(ShardLog(objects).Find(40).has_value());
  objects.claims = {{run, 2}};
  EXPECT_FALSE(ShardLog(objects).Find(40).has_value());
  EXPECT_EQ(ShardLog(objects).NeededOffsets(40).at(run), 0U);
}

TEST(LateBaseTest, PruningKeepsTheStateOfTheIdleMomentsBeforeIt) {
  const RunId run{0, 0, 10};
  const ShardLog log(RunWithLateBase(run));
  EXPECT_TRUE(log.Find(35).has_value());
  EXPECT_EQ(log.NeededOffsets(32).at(run), 1U);
}

}  // namespace
}  // namespace slotmesh::backup
