// The inputs and outputs of RecordingMachine, whose header defines the terms. Plain values.
#ifndef SLOTMESH_NODE_BACKUP_RECORDING_STEPS_H_
#define SLOTMESH_NODE_BACKUP_RECORDING_STEPS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/repository/auditor.h"
#include "admin/repository/records.h"
#include "admin/repository/retention.h"

namespace slotmesh::node {

// The node of a shard that takes the periodic bases.
enum class BaseTaker : uint8_t { kPrimary, kThisReplica, kAnotherReplica };

// True for the first shard with slots. It does the work that all shards have in common: it creates
// the repository, stores the users and settings, and prunes the shards that are gone.
inline bool IsCoordinator(const backup::ShardState& state) {
  return !state.shards.empty() && state.shards.front() == state.shard;
}

// The directives backup-*.
struct RecordingSettings {
  int64_t upload_interval_ms = 0;
  int64_t base_every_ms = 0;
  int64_t keep_ms = 0;
  uint64_t spool_limit_bytes = 0;
};

// The clocks and the replication stream at one instant.
struct StreamPoint {
  int64_t wall_ms = 0;  // Rounded up, because no write before a mark may be later than its time.
  int64_t monotonic_ms = 0;
  uint64_t offset = 0;
  uint64_t data_offset = 0;  // The end of the last write.
  uint64_t attachments = 0;  // Changes whenever a replica or a snapshot begins to read the stream.
};

struct SpoolUsage {
  uint64_t bytes = 0;  // With `queued_bytes`.
  uint64_t queued_bytes = 0;
  bool has_due = false;    // A file is due, or a queued call will make one due.
  std::string error = {};  // The spool discards all appends until the error is cleared.
};

struct RecordingTick {
  StreamPoint now;
  RecordingSettings settings;
  std::optional<backup::ShardState> state;  // Only a primary has one.
  bool may_mark = false;                    // The stream takes a mark now.
  bool surely_primary = false;              // No other node can have replaced this one.
  BaseTaker taker = BaseTaker::kPrimary;
  SpoolUsage spool;
  std::string error;  // Of the last upload, audit, pruning or snapshot.
  // These are the results since the last tick.
  std::vector<backup::Segment> uploaded;
  std::optional<backup::BaseName> stored_base;
  std::optional<backup::Audit> audit;
  std::optional<backup::Audit> background_audit;
  int64_t held_keep_ms = 0;  // Of the last pruning. See Expired.

  bool base_runs = false;  // A base is being saved or uploaded.
};

// A driver performs these in the order of the fields.
struct RecordingOutput {
  enum class SegmentEnd : uint8_t { kNo, kKeep, kUpload };

  std::vector<std::string> warnings;  // For the log.
  std::vector<std::string> notices;
  bool clears_spool_error = false;
  // Makes all files of the spool due, because no other node may have them.
  bool stops_spooling = false;
  bool starts_spooling = false;  // From the present end of the stream on.
  std::string mark;              // If not empty, append it to the stream and call OnMarkAppended().
  // Ends the spool's open file. With kUpload, all files become due.
  SegmentEnd segment_end = SegmentEnd::kNo;
  std::optional<uint64_t> drops_spool_up_to;
  bool cancels_pruning = false;
  // Repeat each of these three until it succeeds, or another one replaces it.
  std::optional<backup::AuditRequest> audit;
  std::optional<backup::AuditRequest> background_audit;  // For AuditFully().
  // Skip it while the backup of any shard is behind, because the last common moment may have
  // expired.
  std::optional<backup::Retention> pruning;
  bool takes_base = false;  // It replaces a running one. Call OnSnapshotBegun() at its moment.
};

struct BackupStatus {
  // "off", "connecting", "standby", "starting", "recording", "suspended" or "stopping".
  std::string_view phase = "off";
  std::string target = {};
  // On a primary: the age of the last writes that an audit has found restorable, or of the
  // recording if there are none.
  std::optional<int64_t> age_ms = {};
  int64_t base_ms = 0;  // The Unix time of the shard's newest base. 0: it has none.
  bool base_pending = false;
  std::string error = {};    // It has lasted, and the node cannot repair it.
  std::string warning = {};  // A recent fault that does not stop the recording.
  uint64_t spool_bytes = 0;
  uint64_t gaps = 0;
  bool uploads_due = false;  // The spool has segments that this node must upload.

  bool failing() const { return !error.empty() || !warning.empty(); }
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_RECORDING_STEPS_H_
