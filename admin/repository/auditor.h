// Tells a recording primary whether the repository can restore what it has uploaded (SAFETY 49).
//
// A *full* audit lists the shard and asks its ShardLog. Later audits only confirm that result with
// a few requests: the base's manifest and the new segments exist, and no greater run has appeared.
// Only a full audit checks that all pieces of a base exist. No audit reads segments or pieces, so
// it misses flipped bits. Calls block.
//
// node/backup/recording_machine.h defines the terms, and shows what a primary does with a result.
#ifndef SLOTMESH_ADMIN_REPOSITORY_AUDITOR_H_
#define SLOTMESH_ADMIN_REPOSITORY_AUDITOR_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/repository.h"
#include "admin/repository/shard_log.h"

namespace slotmesh::backup {

struct AuditRequest {
  std::string shard;
  std::vector<Segment> uploaded;  // The latest uploads of one run, in order. Not empty.
  bool full = false;
  // The shards that own slots, sorted. If given, a full audit also looks for a ForeignShard.
  std::vector<std::string> owners = {};
};

// A shard that has slots at the end of its log, but none in the auditing node's map. It may belong
// to a copy of the cluster.
struct ForeignShard {
  std::string shard;
  int64_t last_ms = 0;
};

struct Audit {
  ShardLog::RunSummary own;                           // The run of the request.
  std::optional<ShardLog::RunSummary> competing_run;  // See ShardLog::CompetingRunOf.
  // A restore of the last upload starts from this base. Absent if there is no such restore.
  std::optional<BaseName> base;
  uint64_t base_bytes = 0;
  int64_t restorable_ms = 0;        // The primary's last restorable moment. 0: it has none.
  std::vector<std::string> shards;  // Those that have objects. Sorted. Only Auditor lists them.
  // These are from the last full audit.
  int64_t unbroken_since_ms = 0;    // With `base`, all moments from this one on were restorable.
  uint64_t requests = 0;            // To the store.
  uint64_t listing_bytes = 0;       // An estimate of its memory.
  ForeignShard foreign_shard = {};  // The one that has recorded last.
};

absl::StatusOr<Audit> AuditFully(Repository& repository, const AuditRequest& request);

// Audits fully only if it cannot confirm its last result. Thread-compatible.
class Auditor {
 public:
  absl::StatusOr<Audit> Run(Repository& repository, const AuditRequest& request);

  uint64_t listing_bytes() const { return audit_.listing_bytes; }

 private:
  // Each returns true if its part of the last result still holds.
  absl::StatusOr<bool> ConfirmLog(Repository& repository, const AuditRequest& request) const;
  // It takes over a later base of the run.
  absl::StatusOr<bool> ConfirmBase(Repository& repository, const AuditRequest& request);

  Audit audit_;
  Segment segment_;  // The last one of that audit.
};

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_AUDITOR_H_
