#include "admin/writer/series_payload.h"

#include <gtest/gtest.h>

#include <string>

#include "node/codec/dump.h"
#include "node/timeseries/testing/series_helpers.h"

namespace slotmesh::admin {
namespace {

using namespace node::timeseries;

std::string PayloadOf(const Series& series) {
  std::string payload = static_cast<char>(node::RdbType::kModule2) + BodyOf(series);
  node::SealDump(&payload);
  return payload;
}

std::unique_ptr<Series> SeriesIn(std::string_view payload) {
  return LoadSeries(node::OpenDump(payload, /*any_version=*/true)->body);
}

// A source, and a rule that sums buckets of 10 into "{a}sum".
SeriesLinks ShownLinks() {
  const auto text = [](const char* bytes) {
    return node::ReplyValue{.kind = node::ReplyKind::kBulk, .text = bytes};
  };
  const node::ReplyValue rule = {.elements = {text("{a}sum"), {.integer = 10}, text("SUM"), {}}};
  return *SeriesLinks::FromInfo(
      {.elements = {text("sourceKey"), text("{a}raw"), text("rules"), {.elements = {rule}}}});
}

TEST(SeriesPayloadTest, AddsTheLinksThatADumpLacksAndOpensTheirBucket) {
  Series series;
  for (const Timestamp time : {5, 11, 12}) series.Put({time, 2}, DuplicatePolicy::kBlock);
  std::string payload = PayloadOf(series);
  SetSeriesLinks("{a}k", ShownLinks(), &payload);
  const std::unique_ptr<Series> linked = SeriesIn(payload);
  EXPECT_EQ(linked->source(), "{a}raw");
  ASSERT_EQ(linked->rules().size(), 1);
  EXPECT_EQ(linked->FindRule("{a}sum")->Latest()->value, 4);
  EXPECT_EQ(ExactOf(linked->View()), ExactOf(series.View()));
  EXPECT_EQ(LinkToOtherSlot("{a}k", payload), std::nullopt);
  EXPECT_EQ(LinkToOtherSlot("{b}k", payload), "{a}raw");
}

TEST(SeriesPayloadTest, KeepsAStoredOpenBucketAndDropsRulesThatTheServerDoesNotShow) {
  Series series;
  series.AddRule(Rule("gone", Aggregator::kMax, {10}));
  series.AddRule(Rule("{a}sum", Aggregator::kSum, {10}));
  series.rules().back().OnAppended(series.View(), {11, 99});
  std::string payload = PayloadOf(series);
  SetSeriesLinks("{a}k", ShownLinks(), &payload);
  const std::unique_ptr<Series> linked = SeriesIn(payload);
  ASSERT_EQ(linked->rules().size(), 1);
  EXPECT_EQ(linked->FindRule("{a}sum")->Latest()->value, 99);
}

TEST(SeriesPayloadTest, ReportsAnOpenBucketOnlyOnceItMayHaveLostSamples) {
  Series series;
  series.options = {.retention = 1, .chunk_bytes = kChunkBytesMin, .compressed = false};
  for (Timestamp time = 10; time < 16; ++time) {
    series.Put({time, 1}, DuplicatePolicy::kBlock);
    std::string payload = PayloadOf(series);
    const bool is_complete = !SetSeriesLinks("{a}k", ShownLinks(), &payload).incomplete_target;
    EXPECT_EQ(is_complete, time < 14) << time;
    EXPECT_EQ(SeriesIn(payload)->rules().front().Latest()->value == time - 9, is_complete) << time;
  }
}

TEST(SeriesPayloadTest, LeavesADamagedPayloadToTheServer) {
  const std::string damaged = PayloadOf(Series()).substr(0, 30);
  std::string payload = damaged;
  ASSERT_TRUE(IsSeriesPayload(payload));
  SetSeriesLinks("k", ShownLinks(), &payload);
  EXPECT_EQ(payload, damaged);
  EXPECT_FALSE(IsSeriesPayload(""));
}

}  // namespace
}  // namespace slotmesh::admin
