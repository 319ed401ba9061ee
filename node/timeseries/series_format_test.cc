#include "node/timeseries/series_format.h"

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "node/codec/module_items.h"
#include "node/codec/type_id.h"
#include "node/timeseries/testing/series_helpers.h"

namespace slotmesh::node::timeseries {
namespace {

// RedisTimeSeries 1.10, Redis 8.4 and Redis 8.8 save these bodies after the commands:
//   TS.CREATE src RETENTION 90000 CHUNK_SIZE 48 DUPLICATE_POLICY max LABELS room hall
//   TS.CREATERULE src a AGGREGATION avg 100
//   TS.CREATERULE src t AGGREGATION twa 100 10
//   TS.MADD src 90 1 src 120 2.5 src 150 2.5 src 170 -7
constexpr const char* kVersion7 =
    "814d20c1f9360f10070503737263028000015f90023002020240aa040000000000001cc002040205020002010504"
    "726f6f6d050468616c6c0202050161024064020002040240640400000000000000c0040000000000000840020005"
    "0174024064020a020d02406e040000000000404a400240aa040000000000001cc002406e0240d202406e0240aa02"
    "000203020002010230020402404802813ff000000000000002405a0240aa02140281c01c00000000000002000233"
    "0530f33830fd9fec8019800000000000000000000000000000000000000000000000000000000000000000000000"
    "0000000000";
constexpr const char* kVersion8 =
    "814d20c1f9360f10080503737263028000015f90023002020240aa040000000000001cc002040205020002000400"
    "0000000000000002010504726f6f6d050468616c6c0202050161024064020002040240640400000000000000c004"
    "00000000000008400200050174024064020a020d02406e040000000000404a400240aa040000000000001cc00240"
    "6e0240d202406e0240aa02000203020002010230020402404802813ff000000000000002405a0240aa02140281c0"
    "1c000000000000020002330530f33830fd9fec801980000000000000000000000000000000000000000000000000"
    "00000000000000000000000000000000";
constexpr const char* kVersion9 =
    "814d20c1f9360f10090503737263028000015f90023002020240aa040000000000001cc002040205020002000400"
    "0000000000000002010504726f6f6d050468616c6c02020501610240640200020402406402010400000000000000"
    "c00400000000000008400200050174024064020a020d02406e0201040000000000404a400240aa04000000000000"
    "1cc002406e0240d202406e0240aa02000203020002010230020402404802813ff000000000000002405a0240aa02"
    "140281c01c000000000000020002330530f33830fd9fec8019800000000000000000000000000000000000000000"
    "0000000000000000000000000000000000000000";

TEST(SeriesFormatTest, WritesTheBytesOfRedis) {
  Series series;
  series.options = {
      .retention = 90'000, .chunk_bytes = 48, .duplicate_policy = DuplicatePolicy::kMax};
  series.labels = LabelsOf("room hall");
  series.AddRule(Rule("a", Aggregator::kAvg, {100}));
  series.AddRule(Rule("t", Aggregator::kTwa, {100, 10}));
  for (const Sample sample : {Sample{90, 1}, {120, 2.5}, {150, 2.5}, {170, -7}}) {
    series.Put(sample, DuplicatePolicy::kBlock);
    for (Rule& rule : series.rules()) rule.OnAppended(series.View(), sample);
  }
  EXPECT_EQ(absl::BytesToHexString(BodyOf(series, "src")), kVersion9);
}

TEST(SeriesFormatTest, EachVersionLoadsAndItsRulesGoOnAsInRedis) {
  for (const char* const hex : {kVersion7, kVersion8, kVersion9}) {
    const std::unique_ptr<Series> series = LoadSeries(absl::HexStringToBytes(hex));
    ASSERT_NE(series, nullptr);
    EXPECT_EQ(absl::BytesToHexString(BodyOf(*series, "src")), kVersion9);
    series->Put({230, 5}, DuplicatePolicy::kBlock);
    EXPECT_DOUBLE_EQ(*series->rules()[0].OnAppended(series->View(), {230, 5}).at(0).value,
                     -2.0 / 3);
    EXPECT_DOUBLE_EQ(*series->rules()[1].OnAppended(series->View(), {230, 5}).at(0).value, -0.675);
  }
}

TEST(SeriesFormatTest, NoTruncatedValueLoads) {
  const std::string body = absl::HexStringToBytes(kVersion9);
  for (size_t size = 0; size < body.size(); ++size)
    ASSERT_EQ(LoadSeries(body.substr(0, size)), nullptr);
}

// The body of an uncompressed series without labels or rules.
std::string BodyWithChunks(const std::vector<std::vector<Sample>>& chunks,
                           uint64_t extra_count = 0) {
  std::string body;
  RdbWriter writer(&body);
  writer.Length(TypeId::Of("TSDB-TYPE", 7));
  ItemWriter items(writer);
  items.Text("k");
  for (const uint64_t item : {0, 48, 1, 0}) items.Unsigned(item);
  items.Double(0);
  for (const uint64_t item : {0, 0, 0, 0, 0}) items.Unsigned(item);
  items.Unsigned(chunks.size());
  for (const std::vector<Sample>& chunk : chunks) {
    const std::string_view bytes(reinterpret_cast<const char*>(chunk.data()),
                                 chunk.size() * sizeof(Sample));
    for (const uint64_t item : {chunk[0].time, chunk.size() + extra_count, bytes.size()})
      items.Unsigned(item);
    items.Text(bytes);
  }
  items.End();
  return body;
}

TEST(SeriesFormatTest, SortsSamplesThatRedisStoredOutOfOrder) {
  const std::unique_ptr<Series> series =
      LoadSeries(BodyWithChunks({{{10, 1}, {20, 2}}, {{50, 5}, {20, 3}, {30, 4}}, {{5, 0}}}));
  ASSERT_NE(series, nullptr);
  EXPECT_EQ(ExactOf(series->View()), ExactOf({{5, 0}, {10, 1}, {20, 3}, {30, 4}, {50, 5}}));
}

TEST(SeriesFormatTest, RefusesAChunkThatCannotHoldItsSamples) {
  EXPECT_NE(LoadSeries(BodyWithChunks({{{10, 1}}})), nullptr);
  EXPECT_EQ(LoadSeries(BodyWithChunks({{{10, 1}}}, 1)), nullptr);
  EXPECT_EQ(LoadSeries(BodyWithChunks({{{10, 1}}}, uint64_t{1} << 60)), nullptr);
}

// Redis stores one for TS.INCRBY with a negative TIMESTAMP.
TEST(SeriesFormatTest, KeepsATimestampThatNoRangeReaches) {
  const std::unique_ptr<Series> series = LoadSeries(BodyWithChunks({{{10, 1}, {UINT64_MAX, 2}}}));
  ASSERT_NE(series, nullptr);
  EXPECT_EQ(series->samples.size(), 2);
  EXPECT_EQ(ExactOf(series->View()), ExactOf({{10, 1}}));
}

}  // namespace
}  // namespace slotmesh::node::timeseries
