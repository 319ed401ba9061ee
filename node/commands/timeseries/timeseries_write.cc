// The commands that add and delete samples. The journal gets each timestamp as a number.
#include <cmath>
#include <optional>

#include "absl/container/inlined_vector.h"
#include "node/commands/common/linked_keys.h"
#include "node/commands/timeseries/option_words.h"
#include "node/commands/timeseries/range_words.h"
#include "node/commands/timeseries/sample_writes.h"
#include "node/commands/timeseries/series_errors.h"
#include "node/commands/timeseries/series_lookup.h"
#include "node/commands/timeseries/timeseries_handlers.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::timeseries {
namespace {

constexpr std::string_view kServerTime = "*";
constexpr size_t kTripleWords = 3;

absl::Status NotASeriesToAdd() { return SeriesError("the key is not a TSDB key"); }

absl::StatusOr<Timestamp> ParseWriteTime(CommandContext& ctx, std::string_view word) {
  const std::optional<int64_t> time = word == kServerTime ? ctx.now_ms() : ParseInt64(word);
  if (!time) return WireStatus(kBadTimestamp);
  if (*time < 0) return SeriesError("invalid timestamp, must be a nonnegative integer");
  return *time;
}

// The words are a key, a timestamp and a value.
absl::StatusOr<Sample> ParseSample(CommandContext& ctx, Args triple) {
  const std::optional<double> value = ParseSampleValue(triple[2]);
  if (!value) return SeriesError("invalid value");
  ASSIGN_OR_RETURN(const Timestamp time, ParseWriteTime(ctx, triple[1]));
  return Sample{time, *value};
}

void ReplyAdded(CommandContext& ctx, const absl::StatusOr<AddedSample>& added) {
  added.ok() ? ctx.reply().Integer(static_cast<int64_t>(added->time))
             : ctx.reply().Error(added.status());
}

absl::StatusOr<AddedSample> Add(CommandContext& ctx, Args args) {
  ASSIGN_OR_RETURN(const Sample sample, ParseSample(ctx, args.subspan(1)));
  const Args options = args.subspan(1 + kTripleWords);
  const HashedKey key = ctx.Key(1);
  const EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  if (ref && !Holds<Series>(*ref)) return NotASeriesToAdd();
  Series* series = ref ? static_cast<Series*>(ref->object()) : nullptr;
  std::optional<DuplicatePolicy> policy;
  if (series == nullptr) {
    ASSIGN_OR_RETURN(series, CreateForWrite(ctx, key, options));
  } else if (const std::optional<Args> words = WordsAfter(options, "ON_DUPLICATE")) {
    ASSIGN_OR_RETURN(policy, ParseDuplicatePolicy(*words));
  }
  ASSIGN_OR_RETURN(const AddedSample added, AddSample(ctx, key, *series, sample, policy));
  if (!added.ignored && ctx.wants_effects()) {
    const IntegerWord time(static_cast<int64_t>(sample.time));
    const std::string_view words[] = {
        "TS.ADD",
        key.bytes,
        time,
        args[3],
        "ON_DUPLICATE",
        kDuplicatePolicyNames[static_cast<size_t>(policy.value_or(DuplicatePolicy::kUnset))]};
    ctx.Effect(Args(words).first(policy ? std::size(words) : 1 + kTripleWords), key.slot);
  }
  ctx.Notify(kNotifyModule, "ts.add", key.bytes);
  return added;
}

absl::StatusOr<AddedSample> AddTriple(CommandContext& ctx, Args triple) {
  ASSIGN_OR_RETURN(const Sample sample, ParseSample(ctx, triple));
  const HashedKey key = ctx.Hash(triple[0]);
  Series* const series = FindSeriesToWrite(ctx, key);
  if (series == nullptr) return NotASeriesToAdd();
  return AddSample(ctx, key, *series, sample, std::nullopt);
}

// Cluster clients retry a whole request after TRYAGAIN, but not one of its samples.
Verdict AdmitAllLinks(CommandContext& ctx, Args triples) {
  if (!MayRefuseLinkedKeys(ctx, ctx.Hash(triples.front()))) return std::nullopt;
  for (; !triples.empty(); triples.remove_prefix(kTripleWords)) {
    const HashedKey key = ctx.Hash(triples.front());
    const Series* const series = SeriesIn(ctx.db().FindUnexpired(key, ctx.now_ms()));
    if (series == nullptr || series->rules().empty()) continue;
    if (Verdict refusal = SettleLinks(ctx, key, *series)) return refusal;
  }
  return std::nullopt;
}

// `sign` is 1 or -1.
absl::StatusOr<AddedSample> Increase(CommandContext& ctx, Args args, double sign,
                                     std::string_view event) {
  const std::optional<double> step = ParseDouble(args[2]);
  if (!step) return SeriesError("invalid increase/decrease value");
  const Args options = args.subspan(3);
  const Args time_words = WordsAfter(options, "TIMESTAMP").value_or(Args(&kServerTime, 1));
  ASSIGN_OR_RETURN(const Timestamp time,
                   ParseWriteTime(ctx, time_words.empty() ? "" : time_words.front()));
  const HashedKey key = ctx.Key(1);
  const EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  if (ref && !Holds<Series>(*ref)) return WireStatus(kNotASeries);
  Series* series = ref ? static_cast<Series*>(ref->object()) : nullptr;
  if (series == nullptr) {
    ASSIGN_OR_RETURN(series, CreateForWrite(ctx, key, options));
  }
  const Sample last = series->samples.empty() ? Sample{} : series->samples.last();
  if (time < last.time)
    return WireStatus(
        "-TSDB: timestamp must be equal to or higher than the maximum existing timestamp");
  if (std::isnan(last.value)) return SeriesError("cannot increment/decrement NaN value");
  ASSIGN_OR_RETURN(
      const AddedSample added,
      AddSample(ctx, key, *series, {time, last.value + sign * *step}, DuplicatePolicy::kLast));
  if (!added.ignored && ctx.wants_effects())
    ctx.Effect({args[0], key.bytes, args[2], "TIMESTAMP", IntegerWord(static_cast<int64_t>(time))});
  ctx.Notify(kNotifyGeneric, event, key.bytes);
  return added;
}

}  // namespace

void TsAdd(CommandContext& ctx, Args args) { ReplyAdded(ctx, Add(ctx, args)); }

void TsMAdd(CommandContext& ctx, Args args) {
  Args triples = args.subspan(1);
  if (triples.size() % kTripleWords != 0)
    return ctx.reply().Error(ArityError(ctx.command().full_name()));
  if (const Verdict refusal = AdmitAllLinks(ctx, triples)) return ctx.reply().Error(refusal->text);
  ctx.reply().Array(triples.size() / kTripleWords);
  // A copy must not fail, so it gets only the samples that were stored.
  absl::InlinedVector<std::string_view, 1 + 16 * kTripleWords> stored = {"TS.MADD"};
  absl::InlinedVector<std::string_view, 16> accepted_keys;
  const IntegerWord now(ctx.now_ms());
  for (; !triples.empty(); triples.remove_prefix(kTripleWords)) {
    const absl::StatusOr<AddedSample> added = AddTriple(ctx, triples);
    ReplyAdded(ctx, added);
    if (!added.ok()) continue;
    if (ctx.engine().notifier.AnybodyHears(kNotifyModule)) accepted_keys.push_back(triples[0]);
    if (!added->ignored && ctx.wants_effects())
      stored.insert(stored.end(),
                    {triples[0], triples[1] == kServerTime ? now : triples[1], triples[2]});
  }
  if (stored.size() > 1) ctx.Effect(stored, ctx.Hash(stored[1]).slot);
  for (const std::string_view key : accepted_keys) ctx.Notify(kNotifyModule, "ts.add", key);
}

void TsIncrBy(CommandContext& ctx, Args args) {
  ReplyAdded(ctx, Increase(ctx, args, 1, "ts.incrby"));
}

void TsDecrBy(CommandContext& ctx, Args args) {
  ReplyAdded(ctx, Increase(ctx, args, -1, "ts.decrby"));
}

void TsDel(CommandContext& ctx, Args args) {
  const absl::StatusOr<TimeRange> range = ParseTimeRange(args[2], args[3]);
  if (!range.ok()) return ctx.reply().Error(range.status());
  const HashedKey key = ctx.Key(1);
  Series* const series = SeriesToWrite(ctx, key);
  if (series == nullptr) return;
  const absl::StatusOr<uint64_t> deleted = DeleteSamples(ctx, key, *series, *range);
  if (!deleted.ok()) return ctx.reply().Error(deleted.status());
  ctx.Notify(kNotifyModule, "ts.del", key.bytes);
  ctx.reply().Integer(static_cast<int64_t>(*deleted));
}

}  // namespace slotmesh::node::timeseries
