#include "node/commands/timeseries/series_lookup.h"

#include <string>

#include "node/commands/common/linked_keys.h"
#include "node/commands/timeseries/series_errors.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::timeseries {
namespace {

struct Partner {
  const Series* series = nullptr;
  bool may_be_elsewhere = false;
};

Partner FindPartner(const StoredSeries& own, std::string_view name) {
  const std::optional<HashedKey> key = LinkedKey(own.engine.keyspace, own.db, own.key, name);
  if (!key) return {};
  return {SeriesIn(own.db.FindUnexpired(*key, own.engine.now_ms)),
          MayBeElsewhere(own.engine, own.db, *key)};
}

absl::StatusOr<std::optional<Sample>> OpenBucketFor(const StoredSeries& target) {
  const std::optional<std::string_view> name = target.series.source();
  if (!name) return std::nullopt;
  const Partner source = FindPartner(target, *name);
  if (source.may_be_elsewhere) return WireStatus(kLinkedKeyElsewhere);
  const Rule* const rule = RuleBetween(*name, source.series, target.key.bytes, &target.series);
  const std::optional<Sample> open = rule == nullptr ? std::nullopt : rule->Latest();
  // A client may have written later samples into the target.
  const SampleStore& samples = target.series.samples;
  return open && (samples.empty() || open->time > samples.last().time) ? open : std::nullopt;
}

}  // namespace

const Series* SeriesToRead(CommandContext& ctx, const HashedKey& key) {
  return SeriesOrError(ctx, FindForReading(ctx, key, ClientLookup(ctx)));
}

const Series* SeriesOrError(CommandContext& ctx, const Entry* entry) {
  const Series* const series = SeriesIn(entry);
  if (series == nullptr) ctx.reply().Error(entry == nullptr ? kNoSeries : kNotASeries);
  return series;
}

Series* SeriesToWrite(CommandContext& ctx, const HashedKey& key) {
  const EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  if (ref && Holds<Series>(*ref)) return static_cast<Series*>(ref->object());
  ctx.reply().Error(ref ? kNotASeries : kNoSeries);
  return nullptr;
}

bool StoredSeries::HasTarget(const Rule& rule) const {
  const Partner target = FindPartner(*this, rule.target());
  return target.may_be_elsewhere ||
         RuleBetween(key.bytes, &series, rule.target(), target.series) != nullptr;
}

bool StoredSeries::HasSource() const {
  if (!series.source()) return false;
  const Partner source = FindPartner(*this, *series.source());
  return source.may_be_elsewhere ||
         RuleBetween(*series.source(), source.series, key.bytes, &series) != nullptr;
}

absl::StatusOr<SampleView> StoredSeries::View(bool latest) const {
  SampleView view = series.View();
  if (latest) {
    ASSIGN_OR_RETURN(view.latest, OpenBucketFor(*this));
  }
  return view;
}

absl::StatusOr<std::optional<Sample>> StoredSeries::LastSample(bool latest) const {
  ASSIGN_OR_RETURN(const SampleView view, View(latest));
  return view.latest || series.samples.empty() ? view.latest : series.samples.last();
}

Verdict SettleLinks(CommandContext& ctx, const HashedKey& key, const Series& series) {
  for (const std::string& name : SeriesType().LinkedKeys(series)) {
    const std::optional<HashedKey> linked = LinkedKey(ctx, key, name);
    if (!linked) continue;
    if (Verdict refusal = AdmitLinkedKey(ctx, *linked)) return refusal;
    (void)ctx.db().FindRead(*linked, ctx.now_ms(), {.touch = false, .count = false});
  }
  return std::nullopt;
}

const Series* LinkedSeries(CommandContext& ctx, const HashedKey& own, std::string_view name) {
  const std::optional<HashedKey> key = LinkedKey(ctx, own, name);
  return key ? SeriesIn(ctx.db().FindRaw(*key)) : nullptr;
}

}  // namespace slotmesh::node::timeseries
