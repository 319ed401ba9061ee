#include "node/timeseries/testing/series_helpers.h"

#include "absl/strings/str_split.h"
#include "node/codec/rdb_writer.h"
#include "node/types/load_value.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {

Exact ExactOf(const SampleMap& model, TimeRange range) {
  Exact exact;
  for (const auto& [time, value] : model) {
    if (range.Contains(time)) exact.emplace_back(time, std::bit_cast<uint64_t>(value));
  }
  return exact;
}

Exact ExactOf(const SampleView& view, TimeRange range, Order order) {
  Exact exact;
  SampleCursor cursor(view, range, order);
  for (auto batch = cursor.Next(); !batch.empty(); batch = cursor.Next()) {
    for (const auto [time, value] : batch) exact.emplace_back(time, std::bit_cast<uint64_t>(value));
  }
  return exact;
}

Rows RowsOf(const SampleView& view, const RangeQuery& query, Aggregator aggregator) {
  Rows rows;
  for (RangeScan scan(view, query, {&aggregator, 1}); scan.Next();)
    rows.emplace_back(scan.time(), scan.row().front());
  return rows;
}

Labels LabelsOf(std::string_view words) {
  const std::vector<std::string> all = absl::StrSplit(ToAbsl(words), ' ', absl::SkipEmpty());
  Labels labels;
  for (size_t i = 0; i < all.size(); i += 2) CHECK(labels.Add({all[i], all.at(i + 1)}));
  return labels;
}

std::string BodyOf(const Series& series, std::string_view key) {
  std::string body;
  RdbWriter writer(&body, /*compress=*/false);
  writer.set_place({key});
  SeriesType().Serialise(series, writer);
  return body;
}

std::unique_ptr<Series> LoadSeries(std::string_view body) {
  const ExtensionTypes types = {&SeriesType()};
  RdbReader reader(body);
  const absl::StatusOr<Object*> object =
      LoadValue(RdbType::kModule2, reader, {.extension_types = &types});
  return std::unique_ptr<Series>(static_cast<Series*>(object.value_or(nullptr)));
}

}  // namespace slotmesh::node::timeseries
