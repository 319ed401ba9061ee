#include "node/timeseries/rule.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>

#include "gossip/sim/seeds.h"
#include "node/timeseries/testing/series_helpers.h"

namespace slotmesh::node::timeseries {
namespace {

// A source with one rule, and its target.
struct Compaction {
  Compaction(Aggregator aggregator, Buckets buckets) {
    source->AddRule(Rule("target", aggregator, buckets));
  }

  Rule& rule() const { return source->rules().front(); }
  void Put(Sample sample) {
    const bool appends = source->samples.empty() || sample.time > source->samples.last().time;
    const std::optional<Timestamp> earliest = rule().EarliestChange(sample.time, appends);
    source->Put(sample, DuplicatePolicy::kLast);
    const TargetChanges changes = appends ? rule().OnAppended(source->View(), sample)
                                          : rule().OnChanged(source->View(), sample.time);
    // A rollback saves the target only from there on.
    for (const TargetChange& change : changes)
      EXPECT_GE(change.range.from, earliest.value_or(kTimestampMax));
    Apply(changes);
  }
  void Erase(TimeRange range) {
    const SampleView view = source->View();
    if (source->samples.Erase(range) > 0) Apply(rule().OnErased(view, range));
  }
  void Apply(const TargetChanges& changes) {
    for (const TargetChange& change : changes) {
      if (change.value) {
        target[change.range.from] = *change.value;
      } else {
        std::erase_if(target, [&](const auto& row) { return change.range.Contains(row.first); });
      }
    }
  }

  std::unique_ptr<Series> source = std::make_unique<Series>();
  SampleMap target;
};

void ExpectTargetEqualsQuery(const Compaction& compaction) {
  const Rule& rule = compaction.rule();
  const SampleView view = compaction.source->View();
  Rows expected = RowsOf(view, {.buckets = rule.buckets}, rule.aggregator());
  if (!expected.empty() && rule.state.open->Contains(expected.back().first)) {
    ASSERT_EQ(rule.Latest()->time, expected.back().first);
    ASSERT_NEAR(rule.Latest()->value, expected.back().second, 1e-6);
    expected.pop_back();
  }
  ASSERT_EQ(compaction.target.size(), expected.size());
  for (const auto [time, value] : expected)
    ASSERT_NEAR(compaction.target.at(time), value, 1e-6) << time;
}

TEST(RuleTest, TheTargetEqualsAQueryOfTheSourceAfterAnyWritesAndRestarts) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(150);
  for (uint64_t seed = seeds.first; seed < seeds.end() && !HasFailure(); ++seed) {
    std::mt19937_64 random(seed);
    const auto aggregator =
        static_cast<Aggregator>(1 + seed % static_cast<int>(Aggregator::kCountAll));
    Compaction compaction(aggregator, {1 + random() % 30, random() % 50});
    Timestamp latest = 0;
    for (int step = 0; step < 80 && !HasFailure(); ++step) {
      SCOPED_TRACE(testing::Message() << "seed " << seed << ", step " << step);
      // The number after a NaN arrives too late for a closed bucket's interpolation.
      const bool is_nan = aggregator != Aggregator::kTwa && random() % 5 == 0;
      const double value = is_nan ? NAN : static_cast<double>(random() % 100);
      const Timestamp earlier = random() % (latest + 1);
      const uint64_t kind = random() % 10;
      if (kind == 0) compaction.Erase({earlier, earlier + random() % 60});
      if (kind == 1) compaction.source = LoadSeries(BodyOf(*compaction.source));
      if (kind > 1) compaction.Put({kind < 5 ? earlier : latest += 1 + random() % 20, value});
      ExpectTargetEqualsQuery(compaction);
    }
  }
}

TEST(RuleTest, ABucketCountsSamplesThatHaveExpiredMeanwhile) {
  Compaction compaction(Aggregator::kCount, {1000});
  compaction.source->options = {
      .retention = 10, .chunk_bytes = kChunkBytesMin, .compressed = false};
  for (Timestamp time = 0; time <= 1000; ++time) compaction.Put({time, 1});
  EXPECT_EQ(compaction.target, (SampleMap{{0, 1000}}));
  EXPECT_LT(compaction.source->samples.size(), 20);
}

}  // namespace
}  // namespace slotmesh::node::timeseries
