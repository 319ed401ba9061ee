#include "node/backup/base_keeper.h"

#include <algorithm>

#include "absl/random/distributions.h"
#include "node/stats/time_units.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

constexpr int64_t kMinuteMillis = 60 * kMillisPerSecond;
constexpr int64_t kSnapshotRetryMillis = 10 * kMillisPerSecond;
// The primary takes a base itself if its replica's is late by this share of backup-base-every.
constexpr int64_t kLateBaseShare = 4;
constexpr int64_t kLateBaseMillisMin = 5 * kMillisPerSecond;
// So many looks and prunings fall into backup-base-every and backup-keep.
constexpr int64_t kChecksPerPeriod = 16;
constexpr int64_t kLookMillisMax =
    10 * kMillisPerSecond;  // A look finds out that a target was emptied.

}  // namespace

bool BaseKeeper::IsTime(int64_t period_ms, int64_t* last_ms) const {
  const int64_t now_ms = engine_.clock.MonotonicNanos() / kNanosPerMilli;
  if (*last_ms != 0 && now_ms - *last_ms < period_ms) return false;
  *last_ms = now_ms;
  return true;
}

void BaseKeeper::OnRun(const backup::Mark& mark) {
  record_.reset();
  record_version_.reset();
  first_base_ms_ = mark.base_ms == 0 ? std::nullopt : std::optional(mark.base_ms);
  if (first_base_ms_.has_value()) return;
  housekeeper_.StoreBase(nullptr);
  TakeBase();
  snapshot_->TryToBegin();
}

void BaseKeeper::TakeBase() {
  snapshot_.reset();
  snapshot_ = std::make_unique<LocalSnapshot>(
      env_.snapshots,
      LocalSnapshot::Wish{.may_begin = env_.may_cut, .on_begin = [this] { cut_ = env_.cut(); }});
}

void BaseKeeper::FinishSnapshot() {
  const std::unique_ptr<LocalSnapshot> snapshot = std::move(snapshot_);
  error_ = std::string(snapshot->result().value_or(absl::OkStatus()).message());
  if (!error_.empty()) {
    failed_ms_ = engine_.clock.MonotonicNanos() / kNanosPerMilli;
    cut_ = {};
    return;
  }
  const backup::BaseName name{cut_.position, cut_.ms, absl::Uniform<uint32_t>(engine_.random)};
  const backup::StoredFile file{
      .name = StrCat(backup::ShardFolders(cut_.state.shard).pieces, "/", name.Name()),
      .keys = snapshot->keys()};
  housekeeper_.StoreBase(std::make_shared<Housekeeper::BaseUpload>(
      Housekeeper::BaseUpload{{name, {file, cut_.database, cut_.state}}, snapshot->file()}));
}

bool BaseKeeper::IsBaseDue(bool leads, const backup::Mark& mark) const {
  using BaseTaker = BackupSource::BaseTaker;
  if (mark.base_ms == 0) return leads;
  const int64_t every_ms = engine_.config.backup_base_every * kMillisPerSecond;
  // A replica's marks show its last base only after the primary has looked for it.
  const int64_t late_ms = mark.ms - std::max(mark.base_ms, cut_.ms) - every_ms;
  if (late_ms < 0) return false;
  const BaseTaker taker = env_.source.WhoTakesBases();
  if (!leads) return taker == BaseTaker::kThisReplica;
  return taker == BaseTaker::kPrimary ||
         late_ms >= std::max(every_ms / kLateBaseShare, kLateBaseMillisMin);
}

bool BaseKeeper::TakeNews(backup::Mark* mark) {
  const Housekeeper::News news = housekeeper_.TakeNews();
  if (news.stored.has_value())
    env_.log.Notice(StrCat("Backup: stored the base ", news.stored->Name(), "."));
  if (mark == nullptr) return true;
  if (news.stored.has_value() && news.stored->position.run == mark->run) {
    if (!first_base_ms_.has_value()) first_base_ms_ = news.stored->ms;
    mark->base_ms = news.stored->ms;
    return true;
  }
  if (mark->base_ms == 0 || !news.listed_ms.has_value()) return true;
  // A share that returns after an outage has only older bases, which this log does not continue.
  if (*news.listed_ms < mark->base_ms) return false;
  mark->base_ms = *news.listed_ms;
  return true;
}

void BaseKeeper::KeepRecord(int64_t ms) {
  const std::optional<std::string> version = env_.source.RecordVersion();
  const bool may_differ =
      version.has_value() ? version != record_version_ : IsTime(kMillisPerSecond, &recorded_ms_);
  if (!may_differ && record_.has_value()) return;
  record_version_ = version;
  backup::ClusterRecord record = env_.source.Record();
  if (record == record_) return;
  housekeeper_.StoreRecord(ms, backup::ToJson(record));
  record_ = std::move(record);
}

void BaseKeeper::KeepHouse(const backup::ShardState& state, const backup::Mark& mark) {
  const int64_t every_ms = engine_.config.backup_base_every * kMillisPerSecond;
  const int64_t keep_ms = engine_.config.backup_keep * kMillisPerSecond;
  if (IsTime(std::clamp(every_ms / kChecksPerPeriod, kMillisPerSecond, kLookMillisMax),
             &looked_ms_)) {
    housekeeper_.LookForBases(state.shard);
  }
  if (!IsTime(std::clamp(keep_ms / kChecksPerPeriod, kMillisPerSecond, 60 * kMinuteMillis),
              &pruned_ms_) ||
      !env_.source.AllShardsAreCurrent()) {
    return;
  }
  // The margin covers slots that were moving at the horizon, and restores that are running.
  const int64_t margin_ms = state.skew_ms + std::min(keep_ms, 10 * kMinuteMillis);
  housekeeper_.Prune({.shard = state.shard,
                      .horizon_ms = mark.restorable_ms - keep_ms - margin_ms,
                      .all_shards = IsLead(state) ? state.shards : std::vector<std::string>()});
}

bool BaseKeeper::Step(bool leads, const std::optional<backup::ShardState>& state,
                      backup::Mark* mark) {
  housekeeper_.set_rate_limit(engine_.config.backup_rate_limit);
  // A snapshot that still waits would never begin.
  if (snapshot_ != nullptr && !state.has_value() && !snapshot_->begun()) snapshot_.reset();
  if (snapshot_ != nullptr) snapshot_->Poll();
  if (snapshot_ != nullptr && snapshot_->result().has_value()) FinishSnapshot();
  if (!TakeNews(leads ? mark : nullptr)) return false;
  if (!state.has_value()) return true;
  if (!busy() && IsBaseDue(leads, *mark) &&
      (error_.empty() || IsTime(kSnapshotRetryMillis, &failed_ms_))) {
    TakeBase();
  } else if (!busy() && !IsBaseDue(leads, *mark)) {
    error_.clear();
  }
  if (!leads) return true;
  if (IsLead(*state)) KeepRecord(std::max(mark->ms, engine_.now_ms));
  if (mark->base_ms != 0) KeepHouse(*state, *mark);
  return true;
}

}  // namespace slotmesh::node
