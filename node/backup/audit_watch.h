// Requests the audits of one run, and judges their results. A pure part of RecordingMachine.
//
// A *survey* is a periodic full audit. It runs beside the others, because it may take minutes.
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
  static constexpr size_t kUploadsMax = 16'384;  // Beyond this, the next audit is a full one.
  // The surveys are spaced so that they add this many requests to the average audit.
  static constexpr uint64_t kSurveyRequestsPerAudit = 4;

  enum class Verdict : uint8_t {
    kUnknown,
    kRestorable,
    kBroken,     // The repository lacks the base or a part of the log.
    kAlone,      // The repository lacks another shard, as if this node had a folder of its own.
    kOutrank,    // The primary must begin a run above the rival.
    kContested,  // A promoted replica records too, or has ended while this node is idle.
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
  // True if the request that was just taken is also to be surveyed.
  bool TakeSurvey();
  // Returns true if the repository has lost earlier moments within the retention.
  bool OnSurvey(const RecordingTick& tick, const backup::Audit& survey);
  // Returns true if the stranger of a survey has had slots while this cluster's map lacked it. It
  // then belongs to a copy of the cluster. Each of its uploads counts once.
  bool OnStranger(const RecordingTick& tick, const backup::Stranger& stranger);
  // The run has begun, or the shards that own slots have changed.
  void OnNewOwners(int64_t wall_ms) { strangers_after_ms_ = wall_ms; }
  // The loss of moments before `horizon_ms` is no fault, even if the retention rises.
  void OnPruned(int64_t horizon_ms);
  // An operator has decided a contest for this node.
  void Overrule();

  Verdict verdict() const { return verdict_; }
  // True if kAlone has lasted longer than the first upload of a shard may take.
  bool stays_alone() const { return verdict_ == Verdict::kAlone && alone_for_long_; }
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
  bool alone_for_long_ = false;
  uint64_t audits_until_survey_ = 1;  // 0 while a survey runs.
  std::optional<int64_t> unbroken_since_ms_;
  uint64_t writes_at_rival_change_ = 0;  // See StreamPoint::data_offset.
  backup::ShardLog::RunSummary rival_;
  int64_t strangers_after_ms_ = 0;
  // These times are monotonic.
  int64_t next_request_ms_ = 0;
  int64_t rival_changed_ms_ = 0;
  int64_t alone_since_ms_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_AUDIT_WATCH_H_
