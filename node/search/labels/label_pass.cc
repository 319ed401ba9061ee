#include "node/search/labels/label_pass.h"

#include <algorithm>
#include <utility>

#include "node/commands/timeseries/sample_replies.h"
#include "node/resp/errors.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::search {
namespace {

using timeseries::LabelCommand;
using timeseries::StoredSeries;

constexpr int64_t kSeriesNanos = 200;
constexpr int64_t kSampleNanos = 10;

// An aggregation can read many samples for a short result, so the chunks in the range count.
void SpendOnRange(const timeseries::SampleStore& samples, timeseries::TimeRange range,
                  Budget& budget) {
  if (samples.empty() || range.empty()) return;
  const size_t chunks = samples.FirstChunkFrom(range.to) - samples.FirstChunkFrom(range.from) + 1;
  budget.Spend(static_cast<int64_t>(samples.size() / samples.chunks().size() * chunks) *
               kSampleNanos);
}

}  // namespace

std::string SeriesCall::FirstWord(LabelCommand command, Protocol protocol) {
  return {static_cast<char>(command), static_cast<char>(protocol)};
}

SeriesCall::SeriesCall(const QueryCall& query_call, std::string_view name)
    : query_call_(query_call),
      words_(query_call.words.begin(), query_call.words.end()),
      request_(Parse(name)) {}

absl::StatusOr<timeseries::LabelRequest> SeriesCall::Parse(std::string_view name) {
  const std::string_view first = words_.front();
  // A later version may have further commands.
  if (first.size() != 2 || static_cast<LabelCommand>(first[0]) > LabelCommand::kLast)
    return absl::UnimplementedError("A node runs an older version that lacks this command");
  if (static_cast<Protocol>(first[1]) == Protocol::kResp3) protocol_ = Protocol::kResp3;
  return ParseLabelRequest(static_cast<LabelCommand>(first[0]), name, Args(words_).subspan(1));
}

std::string_view LabelPass::DescribeWait() const {
  if (phase_ == Phase::kIndexing) return "the labels are still being indexed";
  return phase_ == Phase::kAwaitingReplicas ? kReplicasBehind : kTakesTooLong;
}

std::optional<Answer> LabelPass::CheckCall() const {
  const Engine& engine = in_.context.engine;
  if (!in_.call.request().ok())
    return Answer{CallOutcome::kFailed, WireText(in_.call.request().status())};
  const uint32_t database = in_.call.query_call().database;
  if (!engine.keyspace.Has(database) && !engine.keyspace.IsWhole(database))
    return Answer{CallOutcome::kFailed, "ERR A node of the cluster lacks this database"};
  // The index knows nothing of a module's series, so the answer would omit them.
  const ExtensionTypes* const types = engine.type_settings.extension_types;
  if (types == nullptr || !std::ranges::contains(*types, &timeseries::SeriesType())) {
    return Answer{
        CallOutcome::kFailed,
        "ERR On a node of the cluster, the built-in time series are off or replaced by a module"};
  }
  return std::nullopt;
}

std::optional<Answer> LabelPass::CheckSlots() {
  // During a load, the keyspace has only a part of its keys.
  if (in_.assignment == nullptr && in_.context.engine.loading.active)
    return Answer{CallOutcome::kFailed, std::string(errors::kLoading)};
  if (in_.assignment == nullptr) return std::nullopt;
  ServableSlots& slots = in_.context.servable_slots;
  if (in_.is_only_pass || phase_ == Phase::kReading) {
    if (in_.is_only_pass ? slots.HasAll(*in_.assignment)
                         : slots.For(*in_.assignment).ContainsAll(served()))
      return std::nullopt;
    return Answer{CallOutcome::kInterrupted, kKeysMoved};
  }
  answer_.served = slots.For(*in_.assignment);
  if (answer_.served.empty()) return Answer{CallOutcome::kRefused, kNotServing};
  answer_.version = slots.CurrentVersion();
  return std::nullopt;
}

bool LabelPass::Run(Budget& budget) {
  Engine& engine = in_.context.engine;
  if (phase_ == Phase::kAwaitingReplicas) return AwaitReplicas(*engine.role, seen_offset_);
  const auto end_with = [this](Answer answer) {
    answer_ = std::move(answer);
    return true;
  };
  if (std::optional<Answer> answer = CheckCall()) return end_with(*std::move(answer));
  if (std::optional<Answer> answer = CheckSlots()) return end_with(*std::move(answer));
  const LabelIndex* const index =
      in_.labels.CatchUp(static_cast<int>(in_.call.query_call().database), budget);
  if (phase_ != Phase::kReading) phase_ = index == nullptr ? Phase::kIndexing : Phase::kReading;
  const absl::StatusOr<bool> is_done = index == nullptr ? false : Read(*index, budget);
  if (!is_done.ok()) {
    // LATEST needs a key that is moving, and a later call finds both on one node.
    const bool may_succeed = absl::IsFailedPrecondition(is_done.status());
    return end_with(may_succeed ? Answer{CallOutcome::kRefused, kKeysMoved}
                                : Answer{CallOutcome::kFailed, WireText(is_done.status())});
  }
  if (!*is_done) {
    if (task_ != nullptr) task_->Wake();
    return false;
  }
  answer_.parts = records_.TakeParts();
  if (in_.assignment == nullptr || !MustAwaitReplicas(in_.call.query_call(), *in_.assignment))
    return true;
  phase_ = Phase::kAwaitingReplicas;
  seen_offset_ = engine.journal.data_offset();
  return AwaitReplicas(*engine.role, seen_offset_);
}

absl::StatusOr<bool> LabelPass::Read(const LabelIndex& index, Budget& budget) {
  const Engine& engine = in_.context.engine;
  const Database& db =
      std::as_const(engine.keyspace).database(static_cast<int>(in_.call.query_call().database));
  // A query within a command has no pause at which its account could refuse it.
  const uint64_t bytes_max = in_.context.query_memory.limit();
  LabelIndex::Cursor cursor(index, request().filter, last_key_);
  while (const std::optional<std::string_view> name = cursor.Next()) {
    const HashedKey key = HashKey(engine.keyspace, *name);
    const bool is_served = in_.assignment == nullptr || served().Contains(db.SlotOf(key));
    const timeseries::Series* const series =
        is_served ? timeseries::SeriesIn(db.FindUnexpired(key, engine.now_ms)) : nullptr;
    if (series != nullptr && request().filter.Matches(series->labels)) {
      ASSIGN_OR_RETURN(const bool has_record, WritePayload({engine, db, key, *series}, budget));
      budget.Spend(static_cast<int64_t>(payload_.size()));
      has_record ? records_.Add(*name, &payload_) : payload_.Clear();
      if (records_.bytes() > bytes_max) return in_.context.query_memory.Error();
    }
    if (budget.Spend(kSeriesNanos)) continue;
    last_key_ = *name;
    return false;
  }
  return true;
}

absl::StatusOr<bool> LabelPass::WritePayload(const StoredSeries& stored, Budget& budget) {
  switch (request().command) {
    case LabelCommand::kQueryIndex:
      reply_.Bulk(stored.key.bytes);
      return true;
    case LabelCommand::kQueryLabels:
      for (const auto [name, value] : stored.series.labels) {
        if (request().values_of.value_or(name) == name)
          AppendItem(request().values_of ? value : name, &payload_);
      }
      return !payload_.empty();
    case LabelCommand::kMGet: {
      ASSIGN_OR_RETURN(const auto sample, stored.LastSample(request().range.latest));
      WriteHead(stored, 1);
      timeseries::ReplySample(reply_, sample);
      return true;
    }
    case LabelCommand::kMRange:
    case LabelCommand::kMRevRange:
      break;
  }
  SpendOnRange(stored.series.samples, request().range.query.range, budget);
  return request().grouping ? WriteForGroup(stored) : WriteRange(stored);
}

// The series is an array that begins with its key in RESP2, and an entry of a map in RESP3.
void LabelPass::WriteHead(const StoredSeries& stored, size_t further_items) {
  if (!reply_.resp3()) reply_.Array(2 + further_items);
  reply_.Bulk(stored.key.bytes);
  if (reply_.resp3()) reply_.Array(1 + further_items);
  if (request().with_labels) return timeseries::ReplyLabels(reply_, stored.series.labels);
  timeseries::ReplySelectedLabels(reply_, stored.series.labels, request().selected_labels);
}

absl::StatusOr<bool> LabelPass::WriteRange(const StoredSeries& stored) {
  const timeseries::RangeRequest& range = request().range;
  ASSIGN_OR_RETURN(const timeseries::SampleView view, stored.View(range.latest));
  WriteHead(stored, reply_.resp3() ? 2 : 1);
  if (reply_.resp3()) {
    reply_.Map(1);
    reply_.Bulk("aggregators");
    reply_.Array(range.AggregatorsOf(0).size());
    for (const timeseries::Aggregator one : range.AggregatorsOf(0)) reply_.Bulk(NameOf(one));
  }
  timeseries::RangeScan scan(view, range.query, range.AggregatorsOf(0));
  ASSIGN_OR_RETURN(const uint64_t rows, timeseries::ReplyRows(reply_, scan));
  return rows > 0 || !request().excludes_empty;
}

absl::StatusOr<bool> LabelPass::WriteForGroup(const StoredSeries& stored) {
  const std::optional<std::string_view> value =
      stored.series.labels.Find(request().grouping->label);
  if (!value) return false;
  const timeseries::RangeRequest& range = request().range;
  ASSIGN_OR_RETURN(const timeseries::SampleView view, stored.View(range.latest));
  AppendItem(*value, &payload_);
  timeseries::RangeScan scan(view, range.query, range.AggregatorsOf(0));
  while (scan.Next()) {
    const timeseries::Sample sample = {scan.time(), scan.row().front()};
    payload_.Append({reinterpret_cast<const char*>(&sample), sizeof(sample)});
  }
  if (scan.exceeds_limit()) return timeseries::ReplyTooLarge();
  return true;
}

}  // namespace slotmesh::node::search
