#include "node/timeseries/sample_store.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <random>
#include <vector>

#include "gossip/sim/seeds.h"
#include "node/timeseries/testing/series_helpers.h"

namespace slotmesh::node::timeseries {
namespace {

std::optional<double> KeepStored(double /*stored*/) { return std::nullopt; }

// Times and values need each width of the encoding.
class RandomStore {
 public:
  explicit RandomStore(uint64_t seed)
      : random_(seed),
        options_{static_cast<uint32_t>(kChunkBytesMin << Below(4)), Below(4) != 0},
        step_bits_(Below(50)) {}

  uint64_t Below(uint64_t bound) { return random_() % bound; }
  Timestamp Latest() const { return model.empty() ? 0 : model.rbegin()->first; }
  Timestamp SomeTime() {
    const Timestamp time = Below(Latest() + 2);
    const auto near = model.lower_bound(time);
    return near == model.end() || Below(2) == 0 ? time : near->first;
  }
  Sample Next(Timestamp from) {
    const uint64_t kind = Below(8);
    const Timestamp time =
        kind == 0   ? std::max(from, SomeTime())
        : kind == 1 ? std::max(from, Latest())
                    : std::max(from, Latest()) + 1 + Below(1ULL << Below(step_bits_ + 1));
    const double values[] = {7, static_cast<double>(Below(100)), Below(10'000) / 100.0,
                             std::bit_cast<double>(random_()), std::bit_cast<double>(Below(4))};
    return {time, values[Below(std::size(values))]};
  }
  void Put(Sample sample) {
    ASSERT_TRUE(store.Put(sample, options_, [&](double) { return sample.value; }));
    model[sample.time] = sample.value;
  }
  void Erase(TimeRange range) {
    const auto is_inside = [range](const auto& sample) { return range.Contains(sample.first); };
    ASSERT_EQ(store.Erase(range), std::erase_if(model, is_inside));
  }
  void Check() {
    store.CheckInvariants();
    ASSERT_EQ(store.size(), model.size());
    const TimeRange range = Below(2) == 0 ? TimeRange{} : TimeRange{SomeTime(), SomeTime()};
    Exact expected = ExactOf(model, range);
    ASSERT_EQ(ExactOf({&store}, range), expected);
    std::ranges::reverse(expected);
    ASSERT_EQ(ExactOf({&store}, range, Order::kDescending), expected);
    ASSERT_EQ(store.CountBefore(range.to),
              std::distance(model.begin(), model.lower_bound(range.to)));
  }
  ChunkOptions options() const { return options_; }

  SampleStore store;
  SampleMap model;

 private:
  std::mt19937_64 random_;
  const ChunkOptions options_;
  const uint64_t step_bits_;
};

std::vector<std::string> ChunksOf(const SampleStore& store) {
  std::vector<std::string> chunks;
  for (const Chunk* chunk : store.chunks()) chunks.emplace_back(chunk->bytes());
  return chunks;
}

void ForEachSeed(void (*test)(RandomStore&)) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(40);
  for (uint64_t seed = seeds.first; seed < seeds.end() && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RandomStore random(seed);
    test(random);
  }
}

TEST(SampleStoreTest, AgreesWithAMap) {
  ForEachSeed([](RandomStore& random) {
    for (int step = 0; step < 400 && !HasFailure(); ++step) {
      random.Below(40) == 0 ? random.Erase({random.SomeTime(), random.SomeTime()})
                            : random.Put(random.Next(0));
      random.Check();
    }
  });
}

TEST(SampleStoreTest, ACopyGetsTheSameChunksFromTheSameWrites) {
  ForEachSeed([](RandomStore& random) {
    for (int step = 0; step < 300; ++step) {
      SampleStore copy(random.store);
      const Sample sample = random.Next(0);
      random.Put(sample);
      copy.Put(sample, random.options(), [&](double) { return sample.value; });
      ASSERT_EQ(ChunksOf(copy), ChunksOf(random.store));
    }
  });
}

TEST(SampleStoreTest, SavedEndsUndoWritesAndDrops) {
  ForEachSeed([](RandomStore& random) {
    for (int round = 0; round < 40; ++round) {
      const SampleMap model = random.model;
      const std::vector<std::string> chunks = ChunksOf(random.store);
      const Timestamp dropped_before = random.SomeTime();
      const Timestamp changed_from = random.SomeTime();
      SampleStore::Ends ends = *random.store.SaveEnds(dropped_before, changed_from, SIZE_MAX);
      for (uint64_t writes = random.Below(30); writes > 0; --writes)
        random.Put(random.Next(changed_from));
      random.store.DropChunksBefore(random.Below(dropped_before + 1));
      random.store.RestoreEnds(std::move(ends));
      random.model = model;
      ASSERT_EQ(ChunksOf(random.store), chunks);
      random.Check();
      for (int i = 0; i < 10; ++i) random.Put(random.Next(0));
    }
  });
}

TEST(SampleStoreTest, MergesSamplesInAnyOrder) {
  ForEachSeed([](RandomStore& random) {
    for (int round = 0; round < 10; ++round) {
      std::vector<Sample> samples(random.Below(50));
      for (Sample& sample : samples) {
        sample = random.Next(0);
        random.model[sample.time] = sample.value;
      }
      random.store.Merge(samples, random.options());
      random.Check();
    }
  });
}

TEST(SampleStoreTest, ARefusedDuplicateChangesNothing) {
  SampleStore store;
  for (const Timestamp time : {Timestamp{0}, kTimestampMax, Timestamp{5}})
    ASSERT_TRUE(store.Put({time, 1}, {}, KeepStored));
  for (const Timestamp time : {Timestamp{0}, kTimestampMax, Timestamp{5}})
    EXPECT_FALSE(store.Put({time, 2}, {}, KeepStored));
  EXPECT_EQ(ExactOf({&store}), ExactOf({{0, 1}, {5, 1}, {kTimestampMax, 1}}));
}

TEST(SampleStoreTest, SamplesInDescendingOrderLeaveNoTinyOrHugeChunks) {
  const ChunkOptions options = {.bytes = 256, .compressed = false};
  SampleStore store;
  for (Timestamp time = 1600; time > 0; --time) store.Put({time, 0}, options, KeepStored);
  EXPECT_LE(store.chunks().size(), 3 * 1600 * sizeof(Sample) / options.bytes);
  for (const Chunk* chunk : store.chunks()) EXPECT_LE(chunk->bytes().size(), 2 * options.bytes);
}

}  // namespace
}  // namespace slotmesh::node::timeseries
