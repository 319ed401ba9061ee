// The commands that create and alter series and their rules.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "node/commands/common/linked_keys.h"
#include "node/commands/timeseries/option_words.h"
#include "node/commands/timeseries/range_words.h"
#include "node/commands/timeseries/series_errors.h"
#include "node/commands/timeseries/series_lookup.h"
#include "node/commands/timeseries/timeseries_handlers.h"
#include "node/timeseries/compaction_policy.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

absl::StatusOr<std::unique_ptr<Series>> ParseNewSeries(CommandContext& ctx, Args words) {
  ASSIGN_OR_RETURN(SeriesSettings settings, ParseSettings(ctx.command().full_name(), words,
                                                          DefaultOptions(ctx.engine().config)));
  auto series = std::make_unique<Series>();
  series->options = settings.options;
  if (settings.labels) series->labels = *std::move(settings.labels);
  return series;
}

// REQUIRES: the key is absent.
Series* StoreSeries(CommandContext& ctx, const HashedKey& key, std::unique_ptr<Series> series) {
  if (ctx.wants_effects()) {
    const std::vector<std::string> words = CreationWords(key.bytes, *series);
    ctx.Effect(std::vector<std::string_view>(words.begin(), words.end()), key.slot);
  }
  ctx.MarkChanged();
  return static_cast<Series*>(InsertObject(ctx, key, series.release())->object());
}

struct PolicyTarget {
  std::string name;
  PolicyRule rule;
  std::unique_ptr<Series> series;
};

absl::StatusOr<std::unique_ptr<Series>> MakePolicyTarget(const Config& config, const Series& source,
                                                         const PolicyRule& rule) {
  auto target = std::make_unique<Series>();
  target->options = DefaultOptions(config);
  target->options.retention = rule.retention;
  target->options.compressed = !config.ts_uncompressed;
  target->labels = Labels(source.labels);
  const std::string aggregator = absl::AsciiStrToUpper(ToAbsl(NameOf(rule.aggregator)));
  if (!target->labels.Add({"aggregation", aggregator}) ||
      !target->labels.Add({"time_bucket", StrCat(rule.buckets.duration)}))
    return TooManyLabels();
  return target;
}

// Changes nothing yet.
absl::StatusOr<std::vector<PolicyTarget>> PlanPolicyTargets(CommandContext& ctx,
                                                            const HashedKey& key,
                                                            const Series& source) {
  const Config& config = ctx.engine().config;
  std::vector<PolicyTarget> targets;
  if (config.ts_compaction_policy.empty()) return targets;
  // The directive has checked its text.
  const std::vector<PolicyRule> rules = ParseCompactionPolicy(config.ts_compaction_policy).value();
  for (const PolicyRule& rule : rules) {
    std::string name = rule.TargetOf(key.bytes);
    const std::optional<HashedKey> target = LinkedKey(ctx, key, name);
    if (!target)
      return SeriesError(
          "ts-compaction-policy needs a {hash tag} in the key, so that the compactions get its "
          "slot");
    if (const Verdict refusal = PrepareLinkedWrite(ctx, *target)) return WireStatus(refusal->text);
    ASSIGN_OR_RETURN(std::unique_ptr<Series> series, MakePolicyTarget(config, source, rule));
    targets.push_back({std::move(name), rule, std::move(series)});
  }
  return targets;
}

void Link(const HashedKey& source_key, Series& source, Series& target, Rule rule) {
  source.AddRule(std::move(rule));
  target.SetSource(source_key.bytes);
}

absl::StatusOr<Rule> ParseRule(std::string_view command, Args args) {
  if ((args.size() != 6 && args.size() != 7) || !EqualsIgnoreCase(args[3], "AGGREGATION"))
    return ArityError(command);
  ASSIGN_OR_RETURN(const uint64_t duration, ParseBucketDuration(args[5]));
  ASSIGN_OR_RETURN(const Aggregators aggregators, ParseAggregators(args[4]));
  if (aggregators.size() != 1)
    return SeriesError("CREATERULE requires exactly one aggregation type");
  const int64_t alignment = args.size() == 7 ? ParseInt64(args[6]).value_or(-1) : 0;
  if (alignment < 0) return SeriesError("Couldn't parse alignTimestamp");
  if (args[1] == args[2])
    return SeriesError("the source key and destination key should be different");
  return Rule(args[2], aggregators.front(), {duration, static_cast<Timestamp>(alignment)});
}

// The links of one series, by whether they count. REQUIRES: SettleLinks().
struct LinkCount {
  LinkCount(CommandContext& ctx, const HashedKey& key, const Series& series) {
    if (const std::optional<std::string_view> name = series.source())
      has_source = RuleBetween(*name, LinkedSeries(ctx, key, *name), key.bytes, &series) != nullptr;
    for (const Rule& rule : series.rules()) {
      if (RuleBetween(key.bytes, &series, rule.target(), LinkedSeries(ctx, key, rule.target())) ==
          nullptr)
        lost_targets.emplace_back(rule.target());
    }
    rules = series.rules().size() - lost_targets.size();
  }

  // REQUIRES: !has_source.
  void DropOthers(Series& series) const {
    series.SetSource(std::nullopt);
    for (const std::string& name : lost_targets) series.RemoveRule(name);
  }

  bool has_source = false;
  size_t rules = 0;
  std::vector<std::string> lost_targets;
};

absl::Status CheckNewRule(const LinkCount& source, const LinkCount& target) {
  if (source.has_source) return SeriesError("the source key already has a source rule");
  if (target.rules > 0) return SeriesError("the destination key already has a dst rule");
  if (target.has_source) return SeriesError("the destination key already has a src rule");
  if (source.rules >= kRulesMax)
    return SeriesError(StrCat("a series may have at most ", kRulesMax, " rules"));
  return absl::OkStatus();
}

void FinishRuleChange(CommandContext& ctx, std::string_view source_event,
                      std::string_view target_event) {
  const HashedKey source = ctx.Key(1);
  const HashedKey target = ctx.Key(2);
  ctx.db().SignalModified(source);
  ctx.db().SignalModified(target);
  ctx.MarkChanged();
  ctx.Notify(kNotifyModule, source_event, source.bytes);
  ctx.Notify(kNotifyModule, target_event, target.bytes);
  ctx.reply().Ok();
}

}  // namespace

absl::StatusOr<Series*> CreateForWrite(CommandContext& ctx, const HashedKey& key, Args words) {
  ASSIGN_OR_RETURN(std::unique_ptr<Series> made, ParseNewSeries(ctx, words));
  ASSIGN_OR_RETURN(std::vector<PolicyTarget> targets, PlanPolicyTargets(ctx, key, *made));
  // A look-up can expire a key, and a module that hears of it can write any other.
  for (const PolicyTarget& target : targets)
    (void)ctx.db().FindWrite(ctx.Hash(target.name), ctx.now_ms());
  if (!targets.empty() && ctx.db().FindWrite(key, ctx.now_ms()))
    return SeriesError("key already exists");
  Series* const series = StoreSeries(ctx, key, std::move(made));
  for (auto& [name, rule, target] : targets) {
    // As in Redis, a key of that name stays as it is.
    if (ctx.db().ContainsRaw(ctx.Hash(name))) continue;
    Series* const stored = StoreSeries(ctx, ctx.Hash(name), std::move(target));
    ctx.db().Remeasure(key);
    Link(key, *series, *stored, Rule(name, rule.aggregator, rule.buckets));
    ctx.Effect({"TS.CREATERULE", key.bytes, name, "AGGREGATION", NameOf(rule.aggregator),
                StrCat(rule.buckets.duration), StrCat(rule.buckets.alignment)});
  }
  return series;
}

void TsCreate(CommandContext& ctx, Args args) {
  absl::StatusOr<std::unique_ptr<Series>> series = ParseNewSeries(ctx, args.subspan(2));
  if (!series.ok()) return ctx.reply().Error(series.status());
  const HashedKey key = ctx.Key(1);
  if (ctx.db().FindWrite(key, ctx.now_ms()))
    return ctx.reply().Error(SeriesError("key already exists"));
  StoreSeries(ctx, key, *std::move(series));
  ctx.Notify(kNotifyModule, "ts.create", key.bytes);
  ctx.reply().Ok();
}

void TsAlter(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  const EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  const Series* const found = SeriesIn(ref.entry);
  absl::StatusOr<SeriesSettings> settings =
      ParseSettings(ctx.command().full_name(), args.subspan(2),
                    found == nullptr ? SeriesOptions() : found->options);
  if (!settings.ok()) return ctx.reply().Error(settings.status());
  if (found == nullptr) return ctx.reply().Error(ref ? kNotASeries : kNoSeries);
  auto& series = static_cast<Series&>(*ref->object());
  settings->options.compressed = series.options.compressed;  // Redis ignores ENCODING here.
  series.options = settings->options;
  if (settings->labels) {
    series.labels = *std::move(settings->labels);
    ctx.db().SignalPlaced(key, *ref);
  }
  ctx.db().SignalModified(key);
  ctx.MarkChanged();
  ctx.Notify(kNotifyModule, "ts.alter", key.bytes);
  ctx.reply().Ok();
}

void TsCreateRule(CommandContext& ctx, Args args) {
  absl::StatusOr<Rule> rule = ParseRule(ctx.command().full_name(), args);
  if (!rule.ok()) return ctx.reply().Error(rule.status());
  const HashedKey source_key = ctx.Key(1);
  const HashedKey target_key = ctx.Key(2);
  for (const HashedKey& key : {source_key, target_key}) {
    const Series* const series = SeriesToWrite(ctx, key);
    if (series == nullptr) return;
    if (const Verdict refusal = SettleLinks(ctx, key, *series))
      return ctx.reply().Error(refusal->text);
  }
  Series* const source = SeriesToWrite(ctx, source_key);
  Series* const target = source == nullptr ? nullptr : SeriesToWrite(ctx, target_key);
  if (target == nullptr) return;
  const LinkCount of_source(ctx, source_key, *source);
  const LinkCount of_target(ctx, target_key, *target);
  if (const absl::Status status = CheckNewRule(of_source, of_target); !status.ok())
    return ctx.reply().Error(status);
  of_source.DropOthers(*source);
  of_target.DropOthers(*target);
  Link(source_key, *source, *target, *std::move(rule));
  FinishRuleChange(ctx, "ts.createrule:src", "ts.createrule:dest");
}

void TsDeleteRule(CommandContext& ctx, Args args) {
  // The target comes first, because its expiry lets modules change the source.
  Series* const target = FindSeriesToWrite(ctx, ctx.Key(2));
  Series* const source = SeriesToWrite(ctx, ctx.Key(1));
  if (source == nullptr) return;
  if (RuleBetween(args[1], source, args[2], target) == nullptr)
    return ctx.reply().Error(SeriesError("compaction rule does not exist"));
  source->RemoveRule(args[2]);
  target->SetSource(std::nullopt);
  FinishRuleChange(ctx, "ts.deleterule:src", "ts.deleterule:dest");
}

}  // namespace slotmesh::node::timeseries
