// Makes, reads and stores time series for tests. Thread-compatible.
#ifndef SLOTMESH_NODE_TIMESERIES_TESTING_SERIES_HELPERS_H_
#define SLOTMESH_NODE_TIMESERIES_TESTING_SERIES_HELPERS_H_

#include <bit>
#include <cstdint>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/timeseries/range_scan.h"
#include "node/timeseries/series.h"

namespace slotmesh::node::timeseries {

using SampleMap = std::map<Timestamp, double>;
// Timestamps with the bits of their values, so that a NaN equals itself.
using Exact = std::vector<std::pair<Timestamp, uint64_t>>;
using Rows = std::vector<std::pair<Timestamp, double>>;

Exact ExactOf(const SampleMap& model, TimeRange range = {});
Exact ExactOf(const SampleView& view, TimeRange range = {}, Order order = Order::kAscending);
Rows RowsOf(const SampleView& view, const RangeQuery& query, Aggregator aggregator);

// Names and values alternate, separated by blanks.
Labels LabelsOf(std::string_view words);

// The uncompressed body, with its type id.
std::string BodyOf(const Series& series, std::string_view key = "k");
// Null unless the body is valid and complete.
std::unique_ptr<Series> LoadSeries(std::string_view body);

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_TESTING_SERIES_HELPERS_H_
