#include "node/commands/timeseries/sample_writes.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "node/commands/common/linked_keys.h"
#include "node/commands/timeseries/option_words.h"
#include "node/commands/timeseries/series_errors.h"
#include "node/commands/timeseries/series_lookup.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

// All that adding samples can change in one series.
class SavedSeriesEnds final : public SavedPart {
 public:
  SavedSeriesEnds(const Series& series, SampleStore::Ends ends)
      : options_(series.options), ends_(std::move(ends)) {
    for (const Rule& rule : series.rules()) states_.push_back(rule.state);
    AddBytes(ends_.bytes + states_.size() * sizeof(Rule::State));
  }

  void Restore(const Engine&, Database&, EntryRef& ref, const HashedKey&) override {
    auto& series = static_cast<Series&>(*ref->object());
    series.options = options_;
    series.samples.RestoreEnds(std::move(ends_));
    for (size_t i = 0; i < states_.size(); ++i) series.rules()[i].state = states_[i];
  }

 private:
  SeriesOptions options_;
  SampleStore::Ends ends_;
  std::vector<Rule::State> states_;
};

// The UndoLog::MakePart for writes within that range.
auto EndsFor(TimeRange written) {
  return [written](const Entry& entry, size_t bytes_max) -> std::unique_ptr<SavedPart> {
    const Series* const series = SeriesIn(&entry);
    if (series == nullptr) return std::make_unique<SavedPart>();
    const Timestamp dropped_before =
        std::max(series->View().retained_from, series->RetainedFrom(written.to));
    std::optional<SampleStore::Ends> ends =
        series->samples.SaveEnds(dropped_before, written.from, bytes_max);
    return ends ? std::make_unique<SavedSeriesEnds>(*series, *std::move(ends)) : nullptr;
  };
}

absl::Status StatusOf(const Verdict& refusal) {
  return refusal ? WireStatus(refusal->text) : absl::OkStatus();
}

absl::StatusOr<Series*> FindAgain(CommandContext& ctx, const HashedKey& key) {
  Series* const series = FindSeriesToWrite(ctx, key);
  // A module that hears of an expired target may have deleted the source.
  if (series == nullptr) return WireStatus(kNoSeries);
  return series;
}

// Guards the keys that a sample at `time` changes, and returns the series as it is afterwards.
absl::StatusOr<Series*> PrepareAdding(CommandContext& ctx, const HashedKey& key, Series& series,
                                      Timestamp time, bool appends) {
  std::vector<std::pair<std::string, TimeRange>> targets;
  for (const Rule& rule : series.rules()) {
    if (const std::optional<Timestamp> from = rule.EarliestChange(time, appends))
      targets.emplace_back(rule.target(),
                           TimeRange{*from, appends ? time : series.samples.last().time});
  }
  UndoLog* const undo = UndoLogOf(ctx.engine());
  if (targets.empty() && undo == nullptr) return &series;
  for (const auto& [name, written] : targets) {
    if (const std::optional<HashedKey> target = LinkedKey(ctx, key, name))
      RETURN_IF_ERROR(StatusOf(PrepareLinkedWrite(ctx, *target, EndsFor(written))));
  }
  if (undo != nullptr) RETURN_IF_ERROR(StatusOf(undo->SaveKey(ctx, key, EndsFor({time, time}))));
  return FindAgain(ctx, key);
}

void ChangeTarget(CommandContext& ctx, const HashedKey& source, std::string_view name,
                  const TargetChanges& changes) {
  const std::optional<HashedKey> key = LinkedKey(ctx, source, name);
  const EntryRef ref = key ? ctx.db().FindWrite(*key, ctx.now_ms()) : EntryRef();
  if (const Series* found = SeriesIn(ref.entry);
      found == nullptr || found->source() != source.bytes)
    return;
  auto& target = static_cast<Series&>(*ref->object());
  for (const TargetChange& change : changes) {
    if (!change.value) {
      target.samples.Erase(change.range);
      continue;
    }
    const Sample sample = {change.range.from, *change.value};
    const Series::Admission admission = target.Admit(sample, DuplicatePolicy::kLast);
    if (admission == Series::Admission::kAppends || admission == Series::Admission::kIsLate)
      target.Put(sample, DuplicatePolicy::kLast);
  }
  ctx.db().SignalModified(*key);
  if (changes.front().closes_bucket) ctx.Notify(kNotifyModule, "ts.add:dest", name);
}

// Steps all rules first, because a target's event lets modules change the source.
void RunRules(CommandContext& ctx, const HashedKey& key, Series& series,
              absl::FunctionRef<TargetChanges(Rule&)> step) {
  std::vector<std::pair<std::string, TargetChanges>> targets;
  for (Rule& rule : series.rules()) {
    if (TargetChanges changes = step(rule); !changes.empty())
      targets.emplace_back(rule.target(), std::move(changes));
  }
  for (const auto& [name, changes] : targets) ChangeTarget(ctx, key, name, changes);
}

}  // namespace

absl::StatusOr<AddedSample> AddSample(CommandContext& ctx, const HashedKey& key, Series& found,
                                      Sample sample, std::optional<DuplicatePolicy> policy) {
  using enum Series::Admission;
  const bool lacks_policy = found.options.duplicate_policy == DuplicatePolicy::kUnset;
  const DuplicatePolicy own_policy =
      (lacks_policy ? DefaultOptions(ctx.engine().config) : found.options).duplicate_policy;
  const Series::Admission admission = found.Admit(sample, policy.value_or(own_policy));
  if (admission == kIgnored) return AddedSample{found.samples.last().time, /*ignored=*/true};
  if (admission == kTooOld) return SeriesError("Timestamp is older than retention");
  if (admission == kFull)
    return SeriesError(StrCat("a series may have at most ", kChunksMax, " chunks"));
  ASSIGN_OR_RETURN(Series* const series,
                   PrepareAdding(ctx, key, found, sample.time, admission == kAppends));
  if (!series->Put(sample, policy.value_or(own_policy))) {
    return SeriesError(
        "Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or "
        "either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM");
  }
  if (lacks_policy) {
    // A copy's directive may differ.
    series->options.duplicate_policy = own_policy;
    ctx.Effect({"TS.ALTER", key.bytes, "DUPLICATE_POLICY",
                kDuplicatePolicyNames[static_cast<size_t>(own_policy)]});
  }
  ctx.db().SignalModified(key);
  ctx.MarkChanged();
  if (!series->rules().empty()) {
    const SampleView view = series->View();
    RunRules(ctx, key, *series, [&](Rule& rule) {
      return admission == kAppends ? rule.OnAppended(view, sample)
                                   : rule.OnChanged(view, sample.time);
    });
  }
  return AddedSample{sample.time, /*ignored=*/false};
}

std::unique_ptr<SavedPart> SavedWithEachSample(const PartRequest& /*request*/) {
  return std::make_unique<SavedPart>();
}

absl::StatusOr<uint64_t> DeleteSamples(CommandContext& ctx, const HashedKey& key, Series& found,
                                       TimeRange range) {
  Series* series = &found;
  if (!found.rules().empty()) {
    RETURN_IF_ERROR(StatusOf(SettleLinks(ctx, key, found)));
    ASSIGN_OR_RETURN(series, FindAgain(ctx, key));
  }
  const SampleView before = series->View();
  for (const Rule& rule : series->rules()) {
    if (RuleBetween(key.bytes, series, rule.target(), LinkedSeries(ctx, key, rule.target())) ==
        nullptr)
      continue;
    if (rule.buckets.Around(range.from).from < before.retained_from) {
      return SeriesError(
          "When a series has compactions, deleting samples or compaction buckets beyond the series "
          "retention period is not possible");
    }
    RETURN_IF_ERROR(StatusOf(PrepareLinkedWrite(ctx, ctx.Hash(rule.target()))));
  }
  const uint64_t deleted = series->samples.Erase(range);
  if (deleted == 0) return 0;
  ctx.db().SignalModified(key);
  ctx.MarkChanged();
  RunRules(ctx, key, *series, [&](Rule& rule) { return rule.OnErased(before, range); });
  return deleted;
}

}  // namespace slotmesh::node::timeseries
