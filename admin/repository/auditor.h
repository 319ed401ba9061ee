// Tells a recording primary whether the repository can restore what it has uploaded (SAFETY 49).
//
// A *full* audit lists the shard and asks its ShardLog. The others only confirm the last result:
// the new segments exist, and no base or greater run has come or gone. Unless something changes,
// the full audits average kRequestsPerAudit requests, however long the log is. An audit does not
// read segments or pieces, so it misses flipped bits. Calls block. Thread-compatible.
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
};

struct Audit {
  ShardLog::RunSummary own;
  std::optional<ShardLog::RunSummary> rival;  // See ShardLog::RivalOf.
  // A restore of the last upload starts from this base. Absent if there is no such restore.
  std::optional<BaseName> base;
  uint64_t base_bytes = 0;
  int64_t restorable_ms = 0;  // The primary's last restorable moment. 0: it has none.
};

class Auditor {
 public:
  static constexpr uint64_t kRequestsPerAudit = 4;

  absl::StatusOr<Audit> Run(Repository& repository, const AuditRequest& request);

  // An estimate of the memory that listing the shard takes.
  uint64_t listing_bytes() const { return names_ * kBytesPerName; }

 private:
  static constexpr uint64_t kBytesPerName = 256;

  // True if the last audit's result holds for the new segments too.
  absl::StatusOr<bool> Confirm(Repository& repository, const AuditRequest& request);
  absl::Status RunFull(Repository& repository, const AuditRequest& request);

  // The last audit's result, its last segment, and the bases up to that segment.
  Audit audit_;
  Segment segment_;
  std::vector<BaseName> bases_;
  uint64_t audits_until_full_ = 0;
  uint64_t names_ = 0;
};

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_AUDITOR_H_
