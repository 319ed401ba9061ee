// Samples and labels in replies, in the forms of RedisTimeSeries. Thread-compatible.
#ifndef SLOTMESH_NODE_COMMANDS_TIMESERIES_SAMPLE_REPLIES_H_
#define SLOTMESH_NODE_COMMANDS_TIMESERIES_SAMPLE_REPLIES_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/resp/args.h"
#include "node/resp/reply.h"
#include "node/timeseries/labels.h"
#include "node/timeseries/range_scan.h"

namespace slotmesh::node::timeseries {

// A timestamp and its values in one array.
void ReplyRow(Reply& reply, Timestamp time, std::span<const double> values);
// An empty array for no sample.
void ReplySample(Reply& reply, const std::optional<Sample>& sample);
// An array of values.
void ReplyValues(Reply& reply, std::span<const double> values);
// An array of all rows, whose number it returns. After an error, it has written nothing.
absl::StatusOr<uint64_t> ReplyRows(Reply& reply, RangeScan& scan);
absl::Status ReplyTooLarge();

// A list of labels is a map in RESP3, and an array of pairs in RESP2.
void ReplyLabelCount(Reply& reply, size_t count);
void ReplyLabel(Reply& reply, std::string_view name, std::optional<std::string_view> value);
void ReplyLabels(Reply& reply, const Labels& labels);
// A name that the series lacks has a null. As in Redis, a name may differ in case.
void ReplySelectedLabels(Reply& reply, const Labels& labels, Args names);

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_COMMANDS_TIMESERIES_SAMPLE_REPLIES_H_
