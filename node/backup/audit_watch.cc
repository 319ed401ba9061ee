#include "node/backup/audit_watch.h"

#include <algorithm>
#include <utility>

namespace slotmesh::node {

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
  if (last.run == awaited_.position.run && last.last_ms < awaited_.ms) return std::nullopt;
  request_open_ = true;
  next_request_ms_ = monotonic_ms + pause_ms;
  return backup::AuditRequest{shard, std::exchange(uploaded_, {}),
                              std::exchange(full_demanded_, false)};
}

AuditWatch::Verdict AuditWatch::JudgeRival(const RecordingTick& tick,
                                           const backup::ShardLog::RunSummary& own,
                                           const backup::ShardLog::RunSummary& rival) {
  const backup::ShardLog::RunSummary known = std::exchange(rival_, rival);
  if (rival.id != known.id || rival.last_ms != known.last_ms)
    rival_changed_ms_ = tick.now.monotonic_ms;
  if (own.lineage_start_ms < rival.lineage_start_ms) return Verdict::kOutrank;
  // An earlier primary that uploads the rest of its spool does not record.
  if (rival.id == known.id && rival.last_ms > std::max(known.last_ms, own.id.start_ms))
    return own.lineage_start_ms == rival.lineage_start_ms ? Verdict::kContested : Verdict::kYield;
  const int64_t silent_ms =
      std::max(kSilentIntervals * tick.settings.upload_interval_ms, kSilentMillisMin);
  if (tick.now.monotonic_ms - rival_changed_ms_ >= silent_ms) return Verdict::kOutrank;
  return verdict_ == Verdict::kContested ? verdict_ : Verdict::kUnknown;
}

void AuditWatch::OnAudit(const RecordingTick& tick, const backup::Audit& audit) {
  request_open_ = false;
  if (audit.rival.has_value()) {
    verdict_ = JudgeRival(tick, audit.own, *audit.rival);
    return;
  }
  rival_ = {};
  verdict_ = full_demanded_ ? Verdict::kUnknown : Verdict::kRestorable;
  if (!audit.base.has_value()) verdict_ = Verdict::kBroken;
}

}  // namespace slotmesh::node
