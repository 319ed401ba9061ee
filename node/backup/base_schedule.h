// Decides when a recording node takes a base. A pure part of RecordingMachine.
//
// The primary takes the bases without which its log is useless, and those that replace a long log.
// A replica takes the periodic ones if there is one, which spares the primary their snapshots.
#ifndef SLOTMESH_NODE_BACKUP_BASE_SCHEDULE_H_
#define SLOTMESH_NODE_BACKUP_BASE_SCHEDULE_H_

#include <cstdint>

#include "admin/repository/marks.h"
#include "node/backup/recording_steps.h"

namespace slotmesh::node {

class BaseSchedule {
 public:
  // A log has outgrown its base at this many times its size, but not below kLogBytesMin.
  static constexpr uint64_t kLogToBaseMax = 8;
  static constexpr uint64_t kLogBytesMin = 64 << 20;
  // Bounds the bases that a long log causes within one backup-base-every.
  static constexpr int64_t kEarlyBasesPerPeriodMax = 24;

  // Demands a base whose snapshot begins after this call.
  void Demand() { demanded_ = true; }
  // Each asks for a base if one is due at the time of the last mark.
  void CheckPeriod(const RecordingTick& tick, const backup::Mark& mark, bool records_as_primary);
  void CheckLogSize(const RecordingTick& tick, const backup::Mark& mark,
                    const backup::Audit& audit);
  // Returns true if a base is to begin now. A base that ends unstored is repeated after a pause.
  bool StartIfDue(int64_t monotonic_ms, bool base_runs);
  void OnSnapshotBegun(int64_t mark_ms) { snapshot_ms_ = mark_ms; }
  void OnStored() { running_ = false; }
  // The last base has served its purpose, so the next one needs no pause.
  void EndBackoff();

  bool pending() const { return demanded_ || due_ || running_; }

 private:
  static constexpr int64_t kPauseMillisMin = 1000;
  static constexpr int64_t kPauseMillisMax = 60'000;

  int64_t MillisSinceBase(const backup::Mark& mark) const;

  bool demanded_ = false;  // Only a base of this node meets a demand.
  bool due_ = false;       // By the period. That ends if another node stores a base.
  bool running_ = false;
  bool runs_on_demand_ = false;
  int64_t snapshot_ms_ = 0;  // Of this node's last base, which the primary may not know yet.
  int64_t ran_ms_ = 0;       // When a base last ran. Monotonic.
  int64_t pause_ms_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_BASE_SCHEDULE_H_
