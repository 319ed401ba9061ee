// The tool's way to a repository, and the local means to unpack it. Calls block.
#ifndef SLOTMESH_ADMIN_BACKUP_TARGET_ACCESS_H_
#define SLOTMESH_ADMIN_BACKUP_TARGET_ACCESS_H_

#include <cstdint>
#include <functional>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/backup/workbench.h"
#include "admin/repository/repository.h"
#include "admin/session/environment.h"

namespace slotmesh::admin {

// With `creates`, a missing repository is created. `environment` outlives the repository.
absl::StatusOr<backup::Repository> OpenTarget(const backup::RepositoryOptions& options,
                                              const CliEnvironment& environment, bool creates);

// True for an S3 address, and for a folder that has a repository or parts of one, or a full backup.
bool IsBackupTarget(std::string path);

// If *path names the folder of a full backup, shortens it to the repository and returns that
// folder's name within it. Otherwise returns nothing.
std::string SplitOffFullBackup(std::string* path);

struct UnpackOptions {
  backup::RepositoryOptions repository;
  std::string work_dir;  // Empty: TMPDIR, or /var/tmp, which is seldom in memory.
  ScratchOptions scratch;
};

// Calls `use` with a workbench, whose files exist until that returns.
absl::Status WithWorkbench(const UnpackOptions& options, const CliEnvironment& environment,
                           const std::function<void(uint64_t bytes)>& on_progress,
                           absl::FunctionRef<absl::Status(Workbench&)> use);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_TARGET_ACCESS_H_
