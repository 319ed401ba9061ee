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
#include "admin/repository/shard_log.h"

namespace slotmesh::backup {

struct FullBackup {
  std::string folder;
  int64_t started_ms = 0;
  std::optional<FullManifest>
      manifest;             // Absent while it runs, after an interruption, or if damaged.
  absl::Status fault = {};  // Of the manifest.
};

struct Contents {
  std::vector<FullBackup> fulls;  // The oldest first.
  std::vector<ShardLog> logs;
  std::vector<absl::Status> log_faults;  // Damaged objects, which `logs` lack.
};

std::string ManifestName(const std::string& folder_of_full_backup);

absl::StatusOr<Contents> ReadContents(Repository& repository, bool with_discarded = false);

// The users and settings of a continuous backup at `ms`. Empty if none were recorded.
absl::StatusOr<ClusterRecord> ReadClusterRecord(Repository& repository, int64_t ms);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_CONTENTS_H_
