#include "node/backup/audit_tracker.h"

#include <algorithm>
#include <utility>

namespace slotmesh::node {
namespace {

// A primary that records stores a segment within this time, even without writes.
int64_t SilentMillis(const RecordingTick& tick) {
  return std::max(AuditTracker::kSilentIntervals * tick.settings.upload_interval_ms,
                  AuditTracker::kSilentMillisMin);
}

}  // namespace

void AuditTracker::OnUploaded(const backup::Segment& segment) {
  // The next request then does not continue the last one, so Auditor lists the whole log.
  if (uploaded_.size() == kUploadsMax) uploaded_.clear();
  uploaded_.push_back(segment);
}

void AuditTracker::DemandFullAudit() {
  full_demanded_ = true;
  next_request_ms_ = 0;
  // Until the result, the node requests no pruning and does not report the state "recording".
  if (verdict_ == Verdict::kRestorable) verdict_ = Verdict::kUnknown;
}

std::optional<backup::AuditRequest> AuditTracker::TakeRequest(const std::string& shard,
                                                              int64_t monotonic_ms,
                                                              int64_t pause_ms) {
  if (request_open_ || uploaded_.empty() || monotonic_ms < next_request_ms_) return std::nullopt;
  const backup::Segment& last = uploaded_.back();
  const bool precedes_base = last.run == awaited_.position.run &&
                             (last.last_ms < awaited_.ms || last.end < awaited_.position.offset);
  if (precedes_base) return std::nullopt;
  request_open_ = true;
  next_request_ms_ = monotonic_ms + pause_ms;
  return backup::AuditRequest{.shard = shard,
                              .uploaded = std::exchange(uploaded_, {}),
                              .full = std::exchange(full_demanded_, false)};
}

void AuditTracker::OnAudit(const RecordingTick& tick, const backup::Audit& audit) {
  request_open_ = false;
  if (audit.competing_run.has_value()) {
    // kMustOutrank stands until the node has its lease and begins the run.
    if (verdict_ != Verdict::kMustOutrank)
      verdict_ = JudgeCompetingRun(tick, audit.own, *audit.competing_run);
    if (verdict_ == Verdict::kContested) {
      // A contest may last, and each of its audits is a full one.
      const auto intervals = static_cast<int64_t>(audit.requests / kListingRequestsPerAudit);
      next_request_ms_ += intervals * tick.settings.upload_interval_ms;
    }
    return;
  }
  if (audit.own.claimed_twice) {
    // Another primary has begun the same run, which no restore uses. The node must leave it.
    competitor_ = audit.own;
    verdict_ = Verdict::kMustOutrank;
    return;
  }
  competitor_ = {};
  if (!audit.base.has_value()) {
    verdict_ = Verdict::kBroken;
    unbroken_since_ms_.reset();  // A background audit must not report this gap again.
    return;
  }
  if (tick.state.has_value() && !std::ranges::includes(audit.shards, tick.state->shards)) {
    if (verdict_ != Verdict::kNotShared) unshared_since_ms_ = tick.now.monotonic_ms;
    verdict_ = Verdict::kNotShared;
    unshared_for_long_ = tick.now.monotonic_ms - unshared_since_ms_ >= SilentMillis(tick);
    return;
  }
  // If a full audit was demanded while this one ran, this result does not answer that demand.
  verdict_ = full_demanded_ ? Verdict::kUnknown : Verdict::kRestorable;
  if (!unbroken_since_ms_.has_value()) unbroken_since_ms_ = audit.unbroken_since_ms;
}

// A restore would take `other` instead of `own`. A node that starts on a copy of a directory begins
// a new lineage, because the original has recorded beyond that point. So if both primaries record,
// the one with the older lineage is the original.
AuditTracker::Verdict AuditTracker::JudgeCompetingRun(const RecordingTick& tick,
                                                      const RunSummary& own,
                                                      const RunSummary& other) {
  const RunSummary before = competitor_;
  competitor_ = other;
  // The silence is timed by this node's clock, because that of the other primary may be wrong.
  if (other.id != before.id || other.last_ms != before.last_ms) {
    competitor_changed_ms_ = tick.now.monotonic_ms;
    writes_at_competitor_change_ = tick.now.data_offset;
  }
  const bool has_ended = tick.now.monotonic_ms - competitor_changed_ms_ >= SilentMillis(tick);
  if (verdict_ == Verdict::kContested) {
    // A replaced primary that nobody writes to must not take over when its successor restarts.
    const bool has_new_writes = tick.now.data_offset > writes_at_competitor_change_;
    return has_ended && has_new_writes ? Verdict::kMustOutrank : Verdict::kContested;
  }
  if (has_ended) return Verdict::kMustOutrank;
  // The other primary is the copy. Once it is outranked, its own audits will stop it.
  if (own.lineage_start_ms < other.lineage_start_ms) return Verdict::kMustOutrank;
  // The other run is live only if it has grown between two audits, beyond the start of this run. An
  // earlier primary that uploads the rest of its spool does not count.
  const bool is_live =
      other.id == before.id && other.last_ms > std::max(before.last_ms, own.id.start_ms);
  if (!is_live) return Verdict::kUnknown;
  // In the same lineage, the other primary is a promoted replica. The repository cannot tell which
  // of the two has the clients.
  if (own.lineage_start_ms == other.lineage_start_ms) return Verdict::kContested;
  return Verdict::kIsCopy;
}

void AuditTracker::WinContest() {
  if (verdict_ == Verdict::kContested) verdict_ = Verdict::kMustOutrank;
}

void AuditTracker::OnPruned(int64_t horizon_ms) {
  if (unbroken_since_ms_.has_value())
    unbroken_since_ms_ = std::max(*unbroken_since_ms_, horizon_ms);
}

bool AuditTracker::TakeBackgroundTurn() {
  if (verdict_ != Verdict::kRestorable || audits_until_background_ == 0) return false;
  --audits_until_background_;
  return audits_until_background_ == 0;
}

bool AuditTracker::OnBackgroundAudit(const RecordingTick& tick, const backup::Audit& audit) {
  audits_until_background_ = std::max<uint64_t>(audit.requests / kListingRequestsPerAudit, 1);
  // This result may be minutes old, so the verdict is left to an audit of the latest upload.
  if (!audit.base.has_value()) DemandFullAudit();
  if (!unbroken_since_ms_.has_value() || audit.unbroken_since_ms <= *unbroken_since_ms_)
    return false;
  unbroken_since_ms_ = audit.unbroken_since_ms;  // Each loss is reported once.
  const int64_t horizon_ms = audit.restorable_ms - tick.settings.keep_ms;
  return audit.unbroken_since_ms > horizon_ms;
}

bool AuditTracker::OnForeignShard(const RecordingTick& tick, const backup::ForeignShard& foreign) {
  // A primary that is cut off may have missed a new shard of its own cluster.
  if (!tick.state.has_value() || !tick.surely_primary) return false;
  // The shard may have got its first slot while the audit ran.
  if (std::ranges::binary_search(tick.state->shards, foreign.shard)) return false;
  // A shard that this cluster has removed may still have marks until shortly after its removal.
  if (foreign.last_ms <= foreign_after_ms_ + tick.state->skew_ms + SilentMillis(tick)) return false;
  foreign_after_ms_ = foreign.last_ms;
  return true;
}

}  // namespace slotmesh::node
