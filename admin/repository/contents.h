// Reads the list of all backups in a repository. Calls block.
#ifndef SLOTMESH_ADMIN_REPOSITORY_CONTENTS_H_
#define SLOTMESH_ADMIN_REPOSITORY_CONTENTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/records.h"
#include "admin/repository/repository.h"
#include "admin/repository/restore_plan.h"
#include "admin/repository/shard_log.h"

namespace slotmesh::backup {

struct FullBackup {
  std::string cluster_id() const;  // Empty for a standalone server, and without a manifest.

  std::string folder;
  int64_t started_ms = 0;
  std::optional<FullManifest>
      manifest;             // Absent while it runs, after an interruption, or if damaged.
  absl::Status fault = {};  // Of the manifest.
};

struct Contents {
  // The damaged objects of both kinds of backup, as far as a listing shows them.
  std::vector<absl::Status> Faults() const;
  std::vector<absl::Status> LogFaults() const;  // Only those of the continuous backup.

  std::vector<FullBackup> fulls;  // The oldest first. Each has at least one object.
  std::vector<ShardLog> logs;
  std::vector<TimeRange> ranges;  // The restorable moments of `logs`.
};

std::string ManifestName(const std::string& folder_of_full_backup);

absl::StatusOr<Contents> ReadContents(Repository& repository, bool with_discarded = false);

// OK if the listing has the full backup in `folder`, and its manifest can be read, as by a restore.
absl::Status CheckFullBackupIsFound(Repository& repository, const std::string& folder);

// The ids of the clusters that have written the continuous backup and the newest full backup.
absl::StatusOr<std::vector<std::string>> ReadClusterIds(Repository& repository);

// A continuous backup has a record of the users and settings for each time at which they changed.
std::string ClusterRecordName(int64_t ms);
absl::StatusOr<std::vector<int64_t>> ListClusterRecords(Repository& repository);  // Sorted.
// The time of the record that is in force at `ms`. NOT_FOUND if there is no record.
absl::StatusOr<int64_t> FindClusterRecord(Repository& repository, int64_t ms);
absl::StatusOr<ClusterRecord> ReadClusterRecord(Repository& repository, int64_t ms);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_CONTENTS_H_
