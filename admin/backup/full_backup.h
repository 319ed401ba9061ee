// Copies a cluster or a standalone node into a repository while it serves.
//
// Blocks, and reads several shards at once on threads of its own. The manifest is written last, so
// an interrupted backup never looks complete. Its memory does not grow with the data.
#ifndef SLOTMESH_ADMIN_BACKUP_FULL_BACKUP_H_
#define SLOTMESH_ADMIN_BACKUP_FULL_BACKUP_H_

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "admin/repository/records.h"
#include "admin/repository/repository.h"
#include "admin/resp/locate.h"
#include "admin/session/environment.h"

namespace slotmesh::admin {

struct FullProgress {
  uint64_t keys = 0;  // That the nodes have written.
  uint64_t keys_total = 0;
  uint64_t bytes = 0;         // That have been read from the nodes.
  std::string obstacle = {};  // Not empty while the backup waits for a shard.
};

struct FullBackupOptions {
  HostPort member;
  OpenConnection open;
  // Each thread opens its own. The first call is made alone.
  std::function<absl::StatusOr<backup::Repository>()> open_repository;
  uint64_t bytes_per_second = 0;  // Of all shards together. 0 means no limit.
  bool from_primaries = false;
  bool accepts_other_source = false;  // The repository may have the backups of another cluster.
  std::function<void(const FullProgress&)> on_progress;  // Called by one thread at a time.
};

struct StoredBackup {
  std::string location;  // Of its folder in the repository.
  backup::FullManifest manifest;
};

absl::StatusOr<StoredBackup> TakeFullBackup(const FullBackupOptions& options,
                                            const CliEnvironment& environment);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_FULL_BACKUP_H_
