// A seeded simulation of the continuous backup of a cluster or a standalone server (SAFETY 49 to
// 51).
//
// It checks that listed moments restore the model's data, that pruning keeps the retention, and
// that a green health means that the recent writes are restorable. No node can notice at once what
// happens behind its back, so a green counts from kNoticeMillis after such a change. After the
// faults, the health must turn green.
#ifndef SLOTMESH_NODE_BACKUP_TESTING_RECORDING_SIM_H_
#define SLOTMESH_NODE_BACKUP_TESTING_RECORDING_SIM_H_

#include <cstdint>
#include <string>
#include <vector>

#include "node/backup/testing/sim_recorder.h"

namespace slotmesh::node::backup_sim {

inline constexpr int64_t kNoticeMillis = 10 * kSettings.upload_interval_ms;

enum class Fault : uint8_t {
  kFailover,
  kRestart,
  kNewReplica,
  kMove,
  kCopy,          // A copy of a primary's disk, or its promoted replica, records for a while.
  kTwin,          // A primary restarts, and a copy of its disk starts in the same millisecond.
  kForeignShard,  // A copy of the cluster gets a new shard, which records for a while.
  kOldDisks,      // All nodes start on earlier snapshots of their disks.
  kClockStep,
  kUnrecorded,  // A primary has no backup-target for a while.
  kStoreFails,
  kStoreVanishes,  // An empty store takes its place for a while.
  kStoreLosesObject,
  kStoreGoesBack,
};
std::vector<Fault> AllFaults();

struct Outcome {
  std::string violation;  // Empty if there was none.
  std::string story;      // The faults, and the objects at the end.
  int green_checks = 0;
  int prunings = 0;
  bool warned = false;  // A primary has shown a warning or an error.
};

Outcome Simulate(uint64_t seed, const std::vector<Fault>& faults, const OldLogic& old = {});

}  // namespace slotmesh::node::backup_sim

#endif  // SLOTMESH_NODE_BACKUP_TESTING_RECORDING_SIM_H_
