#include "node/backup/audit_watch.h"

#include <algorithm>
#include <utility>

namespace slotmesh::node {
namespace {

int64_t SilentMillis(const RecordingTick& tick) {
  return std::max(AuditWatch::kSilentIntervals * tick.settings.upload_interval_ms,
                  AuditWatch::kSilentMillisMin);
}

}  // namespace

void AuditWatch::OnUploaded(const backup::Segment& segment) {
  if (uploaded_.size() == kUploadsMax) uploaded_.clear();
  uploaded_.push_back(segment);
}

void AuditWatch::DemandFullAudit() {
  full_demanded_ = true;
  next_request_ms_ = 0;
  if (verdict_ == Verdict::kRestorable) verdict_ = Verdict::kUnknown;
}

std::optional<backup::AuditRequest> AuditWatch::TakeRequest(const std::string& shard,
                                                            int64_t monotonic_ms,
                                                            int64_t pause_ms) {
  if (request_open_ || uploaded_.empty() || monotonic_ms < next_request_ms_) return std::nullopt;
  const backup::Segment& last = uploaded_.back();
  if (last.run == awaited_.position.run &&
      (last.last_ms < awaited_.ms || last.end < awaited_.position.offset))
    return std::nullopt;
  request_open_ = true;
  next_request_ms_ = monotonic_ms + pause_ms;
  return backup::AuditRequest{shard, std::exchange(uploaded_, {}),
                              std::exchange(full_demanded_, false)};
}

AuditWatch::Verdict AuditWatch::JudgeRival(const RecordingTick& tick,
                                           const backup::ShardLog::RunSummary& own,
                                           const backup::ShardLog::RunSummary& rival) {
  const backup::ShardLog::RunSummary known = std::exchange(rival_, rival);
  if (rival.id != known.id || rival.last_ms != known.last_ms) {
    rival_changed_ms_ = tick.now.monotonic_ms;
    writes_at_rival_change_ = tick.now.data_offset;
  }
  const bool ended = tick.now.monotonic_ms - rival_changed_ms_ >= SilentMillis(tick);
  // A replaced primary that nobody writes to must not take over when its successor restarts.
  if (verdict_ == Verdict::kContested)
    return ended && tick.now.data_offset > writes_at_rival_change_ ? Verdict::kOutrank : verdict_;
  if (ended || own.lineage_start_ms < rival.lineage_start_ms) return Verdict::kOutrank;
  // An earlier primary that uploads the rest of its spool does not record.
  if (rival.id != known.id || rival.last_ms <= std::max(known.last_ms, own.id.start_ms))
    return Verdict::kUnknown;
  return own.lineage_start_ms == rival.lineage_start_ms ? Verdict::kContested : Verdict::kYield;
}

void AuditWatch::Overrule() {
  if (verdict_ == Verdict::kContested) verdict_ = Verdict::kOutrank;
}

void AuditWatch::OnAudit(const RecordingTick& tick, const backup::Audit& audit) {
  request_open_ = false;
  if (audit.rival.has_value()) {
    if (verdict_ != Verdict::kOutrank) verdict_ = JudgeRival(tick, audit.own, *audit.rival);
    // A contest may last, and each of its audits is a full one.
    const auto intervals = static_cast<int64_t>(audit.requests / kSurveyRequestsPerAudit);
    if (verdict_ == Verdict::kContested)
      next_request_ms_ += intervals * tick.settings.upload_interval_ms;
    return;
  }
  if (audit.own.mixed) {
    rival_ = audit.own;
    verdict_ = Verdict::kOutrank;
    return;
  }
  rival_ = {};
  if (!audit.base.has_value()) {
    verdict_ = Verdict::kBroken;
    unbroken_since_ms_.reset();
    return;
  }
  if (tick.state.has_value() && !std::ranges::includes(audit.shards, tick.state->shards)) {
    if (std::exchange(verdict_, Verdict::kAlone) != Verdict::kAlone)
      alone_since_ms_ = tick.now.monotonic_ms;
    alone_for_long_ = tick.now.monotonic_ms - alone_since_ms_ >= SilentMillis(tick);
    return;
  }
  verdict_ = full_demanded_ ? Verdict::kUnknown : Verdict::kRestorable;
  if (!unbroken_since_ms_.has_value()) unbroken_since_ms_ = audit.unbroken_since_ms;
}

void AuditWatch::OnPruned(int64_t horizon_ms) {
  if (unbroken_since_ms_.has_value())
    unbroken_since_ms_ = std::max(*unbroken_since_ms_, horizon_ms);
}

bool AuditWatch::TakeSurvey() {
  return verdict_ == Verdict::kRestorable && audits_until_survey_ > 0 &&
         --audits_until_survey_ == 0;
}

bool AuditWatch::OnSurvey(const RecordingTick& tick, const backup::Audit& survey) {
  audits_until_survey_ = std::max<uint64_t>(survey.requests / kSurveyRequestsPerAudit, 1);
  if (!survey.base.has_value()) DemandFullAudit();
  if (survey.unbroken_since_ms <= unbroken_since_ms_.value_or(INT64_MAX)) return false;
  unbroken_since_ms_ = survey.unbroken_since_ms;
  return survey.unbroken_since_ms > survey.restorable_ms - tick.settings.keep_ms;
}

bool AuditWatch::OnStranger(const RecordingTick& tick, const backup::Stranger& stranger) {
  if (!tick.state.has_value() || !tick.surely_primary ||
      std::ranges::binary_search(tick.state->shards, stranger.shard) ||
      stranger.last_ms <= strangers_after_ms_ + tick.state->skew_ms + SilentMillis(tick))
    return false;
  strangers_after_ms_ = stranger.last_ms;
  return true;
}

}  // namespace slotmesh::node
