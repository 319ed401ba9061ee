#include "node/commands/timeseries/sample_replies.h"

#include "node/commands/timeseries/series_errors.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

// A type's character, a number and the line's end.
constexpr size_t kLineBytesMax = 1 + kDoubleTextMax + 2;

char* EndLine(char* at) {
  at[0] = '\r';
  at[1] = '\n';
  return at + 2;
}

char* PutInteger(char* at, char type, int64_t value) {
  *at++ = type;
  return EndLine(at + FormatInt64(value, at));
}

// Rows are most of a range's cost, so each is written in one piece.
void ReplyArray(Reply& reply, std::optional<Timestamp> time, std::span<const double> values) {
  char* const begin = reply.buffer().Reserve((2 + values.size()) * kLineBytesMax);
  char* at = PutInteger(begin, '*', std::ssize(values) + (time ? 1 : 0));
  if (time) at = PutInteger(at, ':', static_cast<int64_t>(*time));
  for (const double value : values) {
    *at++ = reply.resp3() ? ',' : '+';
    at = EndLine(at + (reply.resp3() ? FormatDouble(value, at) : FormatSampleValue(value, at)));
  }
  reply.buffer().Advance(at - begin);
}

std::optional<Label> FindInAnyCase(const Labels& labels, std::string_view name) {
  std::optional<Label> found;
  for (const Label label : labels) {
    if (label.name == name) return label;
    if (!found && EqualsIgnoreCase(label.name, name)) found = label;
  }
  return found;
}

}  // namespace

void ReplyRow(Reply& reply, Timestamp time, std::span<const double> values) {
  ReplyArray(reply, time, values);
}

void ReplySample(Reply& reply, const std::optional<Sample>& sample) {
  sample ? ReplyRow(reply, sample->time, {&sample->value, 1}) : reply.EmptyArray();
}

void ReplyValues(Reply& reply, std::span<const double> values) {
  ReplyArray(reply, std::nullopt, values);
}

absl::StatusOr<uint64_t> ReplyRows(Reply& reply, RangeScan& scan) {
  const uint64_t begin = reply.buffer().end_position();
  const Reply::Deferred array = reply.DeferArray();
  uint64_t rows = 0;
  for (; scan.Next(); ++rows) ReplyRow(reply, scan.time(), scan.row());
  reply.Finish(array, rows);
  if (!scan.exceeds_limit()) return rows;
  reply.buffer().TruncateTo(begin);
  return ReplyTooLarge();
}

absl::Status ReplyTooLarge() {
  return SeriesError(StrCat("a range may have at most ", kReplyValuesMax,
                            " values, and EMPTY may add at most ", kEmptyValuesMax,
                            " of them. Use COUNT, a shorter range or longer buckets"));
}

void ReplyLabelCount(Reply& reply, size_t count) {
  reply.resp3() ? reply.Map(count) : reply.Array(count);
}

void ReplyLabel(Reply& reply, std::string_view name, std::optional<std::string_view> value) {
  if (!reply.resp3()) reply.Array(2);
  reply.Bulk(name);
  value ? reply.Bulk(*value) : reply.Null();
}

void ReplyLabels(Reply& reply, const Labels& labels) {
  ReplyLabelCount(reply, labels.size());
  for (const Label label : labels) ReplyLabel(reply, label.name, label.value);
}

void ReplySelectedLabels(Reply& reply, const Labels& labels, Args names) {
  ReplyLabelCount(reply, names.size());
  for (const std::string_view name : names) {
    const std::optional<Label> label = FindInAnyCase(labels, name);
    label ? ReplyLabel(reply, label->name, label->value) : ReplyLabel(reply, name, std::nullopt);
  }
}

}  // namespace slotmesh::node::timeseries
