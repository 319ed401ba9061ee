// Requests the audits of one run, and judges their results. A part of RecordingMachine, and as
// pure.
//
// Two primaries may record as one shard: an old one that has returned, or a copy of a directory.
// The one with the older lineage continues, and any primary outranks a run that has ended
// (SAFETY 50).
#ifndef SLOTMESH_NODE_BACKUP_AUDIT_WATCH_H_
#define SLOTMESH_NODE_BACKUP_AUDIT_WATCH_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/repository/auditor.h"
#include "node/backup/recording_steps.h"

namespace slotmesh::node {

class AuditWatch {
 public:
  // A rival has ended once it has stored nothing for this many upload intervals.
  static constexpr int64_t kSilentIntervals = 3;
  static constexpr int64_t kSilentMillisMin = 3000;
  static constexpr size_t kUploadsMax = 256;  // Beyond this, a full audit replaces their checks.

  enum class Verdict : uint8_t {
    kUnknown,
    kRestorable,
    kBroken,     // The repository lacks the base or a part of the log.
    kOutrank,    // The primary must begin a run above the rival.
    kContested,  // A rival with the same lineage records too. One of the two should step down.
    kYield,      // A rival with an older lineage records too.
  };

  void OnUploaded(const backup::Segment& segment);
  // Delays the next audit until the log has passed this base.
  void AwaitLogOf(const backup::BaseName& base) { awaited_ = base; }
  void DemandFullAudit();
  // At most one request is open, and two are at least `pause_ms` apart.
  std::optional<backup::AuditRequest> TakeRequest(const std::string& shard, int64_t monotonic_ms,
                                                  int64_t pause_ms);
  void OnAudit(const RecordingTick& tick, const backup::Audit& audit);

  Verdict verdict() const { return verdict_; }
  // The rival of the last audit, or the least run.
  backup::RunId rival() const { return rival_.id; }

 private:
  Verdict JudgeRival(const RecordingTick& tick, const backup::ShardLog::RunSummary& own,
                     const backup::ShardLog::RunSummary& rival);

  Verdict verdict_ = Verdict::kUnknown;
  std::vector<backup::Segment> uploaded_;  // Since the last request.
  backup::BaseName awaited_;
  bool full_demanded_ = false;
  bool request_open_ = false;
  backup::ShardLog::RunSummary rival_;
  // These times are monotonic.
  int64_t next_request_ms_ = 0;
  int64_t rival_changed_ms_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_AUDIT_WATCH_H_
