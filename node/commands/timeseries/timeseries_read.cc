// The commands that read the samples of named series.
#include <algorithm>
#include <deque>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "node/commands/common/blocking.h"
#include "node/commands/timeseries/range_words.h"
#include "node/commands/timeseries/sample_replies.h"
#include "node/commands/timeseries/series_errors.h"
#include "node/commands/timeseries/series_lookup.h"
#include "node/commands/timeseries/timeseries_handlers.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

// Each key of TS.NRANGE holds a decoded chunk while the rows are joined.
constexpr int64_t kJoinedKeysMax = 1024;

void ReplyIfError(CommandContext& ctx, const absl::Status& status) {
  if (!status.ok()) ctx.reply().Error(status);
}

absl::Status ReplyRange(CommandContext& ctx, Args args, Order order) {
  const HashedKey key = ctx.Key(1);
  const Series* const series = SeriesToRead(ctx, key);
  if (series == nullptr) return absl::OkStatus();
  ASSIGN_OR_RETURN(const RangeRequest request,
                   RangeParser(ctx.command().full_name(), order).Parse(args.subspan(2)));
  ASSIGN_OR_RETURN(const SampleView view,
                   (StoredSeries{ctx.engine(), ctx.db(), key, *series}.View(request.latest)));
  RangeScan scan(view, request.query, request.AggregatorsOf(0));
  return ReplyRows(ctx.reply(), scan).status();
}

// The outer join of the scans by timestamp. A scan without a row for it has NaN.
absl::Status ReplyJoinedRows(Reply& reply, const RangeQuery& query, std::deque<RangeScan>& scans) {
  std::vector<bool> has_row;
  has_row.reserve(scans.size());
  for (RangeScan& scan : scans) has_row.push_back(scan.Next());
  const uint64_t begin = reply.buffer().end_position();
  const Reply::Deferred array = reply.DeferArray();
  std::vector<double> values;
  uint64_t rows = 0;
  for (; rows < query.rows_max && rows * values.size() <= kReplyValuesMax; ++rows) {
    std::optional<Timestamp> time;
    for (size_t i = 0; i < scans.size(); ++i) {
      if (has_row[i] && (!time || (scans[i].time() < *time) == (query.order == Order::kAscending)))
        time = scans[i].time();
    }
    if (!time) break;
    values.clear();
    for (size_t i = 0; i < scans.size(); ++i) {
      const bool joins = has_row[i] && scans[i].time() == *time;
      for (const double value : scans[i].row())
        values.push_back(joins ? value : std::numeric_limits<double>::quiet_NaN());
      if (joins) has_row[i] = scans[i].Next();
    }
    reply.Array(2);
    reply.Integer(static_cast<int64_t>(*time));
    ReplyValues(reply, values);
  }
  reply.Finish(array, rows);
  if (rows * values.size() <= kReplyValuesMax &&
      std::ranges::none_of(scans, &RangeScan::exceeds_limit))
    return absl::OkStatus();
  reply.buffer().TruncateTo(begin);
  return ReplyTooLarge();
}

absl::Status ReplyJoinedRange(CommandContext& ctx, Args args, Order order) {
  const int64_t count = ParseInt64(args[1]).value_or(0);
  if (count <= 0) return SeriesError("numkeys must be a positive integer");
  if (count > std::ssize(args) - 4) return ArityError(ctx.command().full_name());
  if (count > kJoinedKeysMax)
    return SeriesError(StrCat("numkeys must be at most ", kJoinedKeysMax));
  const Args names = args.subspan(2, count);
  ASSIGN_OR_RETURN(
      const RangeRequest request,
      RangeParser(ctx.command().full_name(), order, count).Parse(args.subspan(2 + count)));
  for (const std::string_view name : names) {
    if (SeriesToRead(ctx, ctx.Hash(name)) == nullptr) return absl::OkStatus();
  }
  // No key was missing, so none has expired, and nothing has changed since its look-up.
  std::deque<RangeScan> scans;
  for (const std::string_view name : names) {
    const HashedKey key = ctx.Hash(name);
    const StoredSeries stored = {ctx.engine(), ctx.db(), key, *SeriesIn(ctx.db().FindRaw(key))};
    ASSIGN_OR_RETURN(const SampleView view, stored.View(request.latest));
    scans.emplace_back(view, request.query, request.AggregatorsOf(scans.size()));
  }
  return ReplyJoinedRows(ctx.reply(), request.query, scans);
}

struct ReadRequest {
  std::optional<int64_t> block_ms;
  int64_t count_min = 0;
  std::optional<int64_t> count_max;
};

// The errors of TS.READ lack the code ERR, as in Redis.
absl::StatusOr<ReadRequest> ParseRead(std::string_view command, Args words) {
  ReadRequest request;
  while (!words.empty()) {
    if (!request.block_ms && words.size() >= 3 && EqualsIgnoreCase(words[0], "BLOCK")) {
      request.block_ms = ParseInt64(words[1]).value_or(-1);
      if (request.block_ms < 0)
        return WireStatus("-TSDB: BLOCK milliseconds must be a non-negative integer");
      request.count_min = ParseInt64(words[2]).value_or(0);
      if (request.count_min <= 0)
        return WireStatus("-TSDB: BLOCK min_count must be a positive integer");
      words.remove_prefix(3);
    } else if (!request.count_max && words.size() >= 2 && EqualsIgnoreCase(words[0], "MAX_COUNT")) {
      request.count_max = ParseInt64(words[1]).value_or(0);
      if (request.count_max <= 0) return WireStatus("-TSDB: MAX_COUNT must be a positive integer");
      words.remove_prefix(2);
    } else {
      return ArityError(command);
    }
  }
  if (request.count_min > request.count_max.value_or(INT64_MAX))
    return WireStatus("-TSDB: BLOCK min_count must be <= MAX_COUNT");
  return request;
}

// `series` may be null.
absl::StatusOr<Timestamp> ParseReadStart(std::string_view word, const Series* series) {
  if (word == "+" || word == "$") {
    if (series == nullptr || series->samples.empty()) return 0;
    return std::min(series->samples.last().time + (word == "$" ? 1 : 0), kTimestampMax);
  }
  const int64_t time = word == "-" ? 0 : ParseInt64(word).value_or(-1);
  if (time < 0) return WireStatus("-TSDB: invalid timestamp");
  return time;
}

int64_t CountFrom(const Series* series, Timestamp from) {
  if (series == nullptr) return 0;
  return static_cast<int64_t>(series->samples.size() - series->samples.CountBefore(std::max(
                                                           from, series->View().retained_from)));
}

void ReplySamples(Reply& reply, const Series* series, const RangeQuery& query) {
  if (series == nullptr) return reply.EmptyArray();
  RangeScan scan(series->View(), query, {});
  if (const absl::Status status = ReplyRows(reply, scan).status(); !status.ok())
    reply.Error(status);
}

// The request runs again after each change of its key, with a number as its start.
void WaitForSamples(CommandContext& ctx, Args args, const RangeQuery& query, int64_t block_ms) {
  const std::optional<int64_t> deadline_ms = DeadlineOfMillis(ctx, IntegerWord(block_ms));
  if (!deadline_ms) return;
  const IntegerWord start(static_cast<int64_t>(query.range.from));
  std::vector<std::string_view> words(args.begin(), args.end());
  words[2] = start;
  const auto reply_with_less = [&engine = std::as_const(ctx.engine()), query,
                                key = std::string(args[1])](Client& client) {
    const Database& db = std::as_const(engine.keyspace).database(client.database);
    ReplySamples(client.reply(),
                 SeriesIn(db.FindUnexpired(HashKey(engine.keyspace, key), engine.now_ms)), query);
  };
  WaitForKeys(ctx, words, args.subspan(1, 1),
              {.kind = Series::kKind,
               .or_without_key = true,
               .deadline_ms = *deadline_ms,
               .on_timeout = reply_with_less});
}

absl::Status Read(CommandContext& ctx, Args args) {
  ASSIGN_OR_RETURN(const ReadRequest request,
                   ParseRead(ctx.command().full_name(), args.subspan(3)));
  const Series* series = nullptr;
  if (!FindObject(ctx, ctx.Key(1), &series)) return absl::OkStatus();
  RangeQuery query = {.rows_max = static_cast<uint64_t>(request.count_max.value_or(INT64_MAX))};
  ASSIGN_OR_RETURN(query.range.from, ParseReadStart(args[2], series));
  const Client& client = ctx.client();
  const bool was_removed =
      series == nullptr && client.rerun.place != 0 && !client.rerun.resumes_wait;
  if (!request.block_ms || was_removed ||
      CountFrom(series, query.range.from) >= request.count_min) {
    ReplySamples(ctx.reply(), series, query);
  } else if (ctx.may_block()) {
    WaitForSamples(ctx, args, query, *request.block_ms);
  } else {
    return WireStatus(
        "-TSDB: blocking TS.READ (with BLOCK) is not allowed inside MULTI, EVAL, or a "
        "deny-blocking context");
  }
  return absl::OkStatus();
}

}  // namespace

void TsGet(CommandContext& ctx, Args args) {
  if (args.size() > 3) return ctx.reply().Error(ArityError(ctx.command().full_name()));
  const HashedKey key = ctx.Key(1);
  const Series* const series = SeriesToRead(ctx, key);
  if (series == nullptr) return;
  const bool latest = args.size() == 3;
  if (latest && !EqualsIgnoreCase(args[2], "LATEST"))
    return ctx.reply().Error(SeriesError("wrong 3rd argument"));
  const auto sample = StoredSeries{ctx.engine(), ctx.db(), key, *series}.LastSample(latest);
  sample.ok() ? ReplySample(ctx.reply(), *sample) : ctx.reply().Error(sample.status());
}

void TsRange(CommandContext& ctx, Args args) {
  ReplyIfError(ctx, ReplyRange(ctx, args, Order::kAscending));
}

void TsRevRange(CommandContext& ctx, Args args) {
  ReplyIfError(ctx, ReplyRange(ctx, args, Order::kDescending));
}

void TsNRange(CommandContext& ctx, Args args) {
  ReplyIfError(ctx, ReplyJoinedRange(ctx, args, Order::kAscending));
}

void TsNRevRange(CommandContext& ctx, Args args) {
  ReplyIfError(ctx, ReplyJoinedRange(ctx, args, Order::kDescending));
}

void TsRead(CommandContext& ctx, Args args) { ReplyIfError(ctx, Read(ctx, args)); }

}  // namespace slotmesh::node::timeseries
