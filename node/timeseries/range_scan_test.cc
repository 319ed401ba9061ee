#include "node/timeseries/range_scan.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <random>
#include <vector>

#include "gossip/sim/seeds.h"
#include "node/timeseries/testing/series_helpers.h"

namespace slotmesh::node::timeseries {
namespace {

using enum Aggregator;

std::unique_ptr<Series> SeriesOf(const SampleMap& model) {
  auto series = std::make_unique<Series>();
  series->options.chunk_bytes = kChunkBytesMin;
  for (const auto& [time, value] : model) series->Put({time, value}, DuplicatePolicy::kBlock);
  return series;
}

// By the definitions. Nothing if the bucket has no row.
std::optional<double> Aggregate(Aggregator aggregator, std::vector<double> values) {
  const auto all = static_cast<double>(values.size());
  const auto nans = static_cast<double>(std::erase_if(values, [](double x) { return x != x; }));
  if (aggregator == kCountAll) return all;
  if (aggregator == kCountNan) return nans > 0 ? std::optional(nans) : std::nullopt;
  if (values.empty()) return std::nullopt;
  const double count = all - nans;
  const double sum = std::accumulate(values.begin(), values.end(), 0.0);
  const auto [min, max] = std::ranges::minmax(values);
  double squares = 0;
  for (const double value : values) squares += std::pow(value - sum / count, 2);
  const double of_sample = count == 1 ? 0 : squares / (count - 1);
  return std::map<Aggregator, double>{{kMin, min},
                                      {kMax, max},
                                      {kSum, sum},
                                      {kAvg, sum / count},
                                      {kCount, count},
                                      {kFirst, values.front()},
                                      {kLast, values.back()},
                                      {kRange, max - min},
                                      {kVarP, squares / count},
                                      {kVarS, of_sample},
                                      {kStdP, std::sqrt(squares / count)},
                                      {kStdS, std::sqrt(of_sample)}}
      .at(aggregator);
}

Rows ExpectedRows(const SampleMap& model, const RangeQuery& query, Aggregator aggregator) {
  const auto duration = static_cast<int64_t>(query.buckets.duration);
  std::map<Timestamp, std::vector<double>> buckets;
  for (const auto& [time, value] : model) {
    const auto bounds = query.filter.values;
    if (!query.range.Contains(time) || (bounds && !(value >= bounds->min && value <= bounds->max)))
      continue;
    int64_t start = static_cast<int64_t>(query.buckets.alignment) - 1000 * duration;
    while (start + duration <= static_cast<int64_t>(time)) start += duration;
    buckets[std::max<int64_t>(start, 0)].push_back(value);
  }
  Rows rows;
  for (const auto& [start, values] : buckets) {
    if (const std::optional<double> value = Aggregate(aggregator, values))
      rows.emplace_back(start, *value);
  }
  return rows;
}

void ExpectNear(const Rows& rows, const Rows& expected) {
  ASSERT_EQ(rows.size(), expected.size());
  for (size_t i = 0; i < rows.size(); ++i) {
    ASSERT_EQ(rows[i].first, expected[i].first);
    if (std::isnan(rows[i].second) && std::isnan(expected[i].second)) continue;
    ASSERT_NEAR(rows[i].second, expected[i].second, 1e-6) << rows[i].first;
  }
}

TEST(RangeScanTest, BucketsFollowTheDefinitionsInBothOrders) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(100);
  for (uint64_t seed = seeds.first; seed < seeds.end() && !HasFailure(); ++seed) {
    std::mt19937_64 random(seed);
    SampleMap model;
    for (int i = random() % 80; i > 0; --i)
      model[random() % 400] = random() % 6 == 0 ? NAN : static_cast<double>(random() % 200) / 4;
    const std::unique_ptr<Series> series = SeriesOf(model);
    for (int number = 1; number <= static_cast<int>(kCountAll); ++number) {
      const auto aggregator = static_cast<Aggregator>(number);
      SCOPED_TRACE(testing::Message() << "seed " << seed << ", " << NameOf(aggregator));
      RangeQuery query = {.range = {random() % 100, 50 + random() % 400},
                          .buckets = {1 + random() % 50, random() % 300}};
      if (random() % 4 == 0) query.filter.values = {10, 40};
      if (aggregator != kTwa)
        ExpectNear(RowsOf(series->View(), query, aggregator),
                   ExpectedRows(model, query, aggregator));
      query.reports_empty = random() % 2 == 0;
      Rows rows = RowsOf(series->View(), query, aggregator);
      std::ranges::reverse(rows);
      query.order = Order::kDescending;
      ExpectNear(RowsOf(series->View(), query, aggregator), rows);
    }
  }
}

TEST(RangeScanTest, ATimeWeightedAverageFollowsTheLineThroughEmptyBuckets) {
  const std::unique_ptr<Series> series = SeriesOf({{5, 5}, {12, NAN}, {35, 35}});
  ExpectNear(RowsOf(series->View(), {.buckets = {10}, .reports_empty = true}, kTwa),
             {{0, 7.5}, {10, 15}, {20, 25}, {30, 32.5}});
}

TEST(RangeScanTest, LargeValuesKeepTheirMeanAndTheirVariance) {
  const RangeQuery query = {.buckets = {10}};
  EXPECT_EQ(RowsOf(SeriesOf({{1, 1.5e308}, {2, 1.5e308}})->View(), query, kAvg),
            (Rows{{0, 1.5e308}}));
  EXPECT_EQ(RowsOf(SeriesOf({{1, 1e12}, {2, 1e12 + 2}})->View(), query, kVarP), (Rows{{0, 1}}));
}

TEST(RangeScanTest, RefusesTooManyEmptyBucketsBeforeItMakesThem) {
  const std::unique_ptr<Series> series = SeriesOf({{0, 1}, {kTimestampMax, 1}});
  const Aggregator sum[] = {kSum};
  RangeQuery query = {.reports_empty = true};
  RangeScan scan(series->View(), query, sum);
  ASSERT_TRUE(scan.Next());
  EXPECT_FALSE(scan.Next());
  EXPECT_TRUE(scan.exceeds_limit());
  query.rows_max = 3;
  EXPECT_EQ(RowsOf(series->View(), query, kSum), (Rows{{0, 1}, {1, 0}, {2, 0}}));
}

}  // namespace
}  // namespace slotmesh::node::timeseries
