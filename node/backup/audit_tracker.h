// Requests the audits of one run, and turns their results into a verdict. A pure part of
// RecordingMachine, whose header defines the terms.
//
// An upload that has succeeded proves little. The repository may have lost the base or an earlier
// segment, or a restore may prefer a *competing run*, which another primary has recorded as the
// same shard. That one may be a former primary that has returned, a promoted replica, or a node
// that was started on a copy of the directory. Both primaries see only the repository, and their
// rules must not let them outrank each other for ever (SAFETY 50). JudgeCompetingRun() has those
// rules.
//
// Most audits only confirm that the new segments continue the last result. A *background audit*
// lists the whole log from time to time, and so finds older objects that were lost. It runs beside
// the other audits, because it may take minutes.
#ifndef SLOTMESH_NODE_BACKUP_AUDIT_TRACKER_H_
#define SLOTMESH_NODE_BACKUP_AUDIT_TRACKER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/repository/auditor.h"
#include "node/backup/recording_steps.h"

namespace slotmesh::node {

class AuditTracker {
 public:
  // A competing run has ended once it has stored nothing for this many upload intervals.
  static constexpr int64_t kSilentIntervals = 3;
  static constexpr int64_t kSilentMillisMin = 3000;
  static constexpr size_t kUploadsMax = 16'384;  // Beyond this, the next audit is a full one.
  // Repeated full audits are spaced so that they add this many requests to the average audit.
  static constexpr uint64_t kListingRequestsPerAudit = 4;

  enum class Verdict : uint8_t {
    kUnknown,
    kRestorable,
    kBroken,       // The repository lacks the base or a part of the log.
    kNotShared,    // The repository lacks another shard, as if this node had a folder of its own.
    kMustOutrank,  // The primary must begin a run that is greater than the competing one.
    kContested,    // A promoted replica records too, or has ended while this node is idle.
    kIsCopy,       // A primary with an older lineage records too, so this node must stop.
  };

  void OnUploaded(const backup::Segment& segment);
  // Delays the next audit until the log has passed this base.
  void AwaitLogOf(const backup::BaseName& base) { awaited_ = base; }
  void DemandFullAudit();
  // The request for the uploads since the last one, if it is due. At most one request is open, and
  // two are at least `pause_ms` apart.
  std::optional<backup::AuditRequest> TakeRequest(const std::string& shard, int64_t monotonic_ms,
                                                  int64_t pause_ms);
  void OnAudit(const RecordingTick& tick, const backup::Audit& audit);
  // Call after each request. Returns true if it is also to run as a background audit.
  bool TakeBackgroundTurn();
  // Returns true if the repository has lost earlier moments within the retention.
  bool OnBackgroundAudit(const RecordingTick& tick, const backup::Audit& audit);
  // Returns true if that shard has had slots while this cluster's map lacked it. It then belongs to
  // a copy of the cluster. Each of its uploads counts once.
  bool OnForeignShard(const RecordingTick& tick, const backup::ForeignShard& foreign);
  // The run has begun, or the shards that own slots have changed.
  void OnNewOwners(int64_t wall_ms) { foreign_after_ms_ = wall_ms; }
  // The loss of moments before `horizon_ms` is no fault, even if the retention rises.
  void OnPruned(int64_t horizon_ms);
  // An operator has decided kContested in favour of this node.
  void WinContest();

  Verdict verdict() const { return verdict_; }
  // True if kNotShared has lasted longer than the first upload of a shard may take.
  bool stays_unshared() const { return verdict_ == Verdict::kNotShared && unshared_for_long_; }
  // That of the last audit. The default RunId if there is none.
  backup::RunId competing_run() const { return competitor_.id; }

 private:
  using RunSummary = backup::ShardLog::RunSummary;

  Verdict JudgeCompetingRun(const RecordingTick& tick, const RunSummary& own,
                            const RunSummary& other);

  Verdict verdict_ = Verdict::kUnknown;
  std::vector<backup::Segment> uploaded_;  // Since the last request.
  backup::BaseName awaited_;
  bool full_demanded_ = false;
  bool request_open_ = false;
  bool unshared_for_long_ = false;
  uint64_t audits_until_background_ = 1;  // 0 while a background audit runs.
  // All moments from this one on should be restorable. Absent until an audit has found the base.
  std::optional<int64_t> unbroken_since_ms_;
  RunSummary competitor_;
  uint64_t writes_at_competitor_change_ = 0;  // See StreamPoint::data_offset.
  int64_t foreign_after_ms_ = 0;              // Earlier marks of foreign shards are no news.
  // These times are monotonic.
  int64_t next_request_ms_ = 0;
  int64_t competitor_changed_ms_ = 0;
  int64_t unshared_since_ms_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_AUDIT_TRACKER_H_
