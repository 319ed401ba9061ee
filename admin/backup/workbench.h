// Turns the objects of a repository into RDB files on the local disk.
//
// Calls block, and hold one object in memory. An error names the object that has caused it.
#ifndef SLOTMESH_ADMIN_BACKUP_WORKBENCH_H_
#define SLOTMESH_ADMIN_BACKUP_WORKBENCH_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/backup/scratch_node.h"
#include "admin/backup/work_folder.h"
#include "admin/repository/repository.h"
#include "admin/repository/shard_log.h"

namespace slotmesh::admin {

class Workbench {
 public:
  // All are borrowed.
  struct Environment {
    backup::Repository& repository;
    WorkFolder& folder;
    const ScratchOptions& scratch;
    const CliEnvironment& cli;
    std::function<void(uint64_t bytes)> on_progress;  // Gets the bytes that have been read so far.
  };

  explicit Workbench(Environment environment) : env_(std::move(environment)) {}

  backup::Repository& repository() const { return env_.repository; }
  bool loads_modules() const { return !env_.scratch.modules.empty(); }

  // These four return the path of a file in the work folder.
  absl::StatusOr<std::string> Download(const backup::StoredFile& file);
  // The data after `steps`, which follow `base`. See ReplayLog for `until_ms`.
  absl::StatusOr<std::string> Replay(const backup::Base& base,
                                     const std::vector<backup::ShardLog::Step>& steps,
                                     std::optional<int64_t> until_ms);
  // Like Replay(), but overwrites the base that the caller has downloaded to `path`.
  absl::StatusOr<std::string> ReplayOnto(const std::string& path, const backup::Base& base,
                                         const std::vector<backup::ShardLog::Step>& steps,
                                         std::optional<int64_t> until_ms);
  // The file as a scratch node saves it after loading it.
  absl::StatusOr<std::string> Reload(const backup::StoredFile& file,
                                     const backup::ShardState& state);

  // Counts bytes that have been read. Returns CANCELLED if the user has interrupted.
  absl::Status Advance(uint64_t bytes);

 private:
  absl::Status DownloadTo(const backup::StoredFile& file, const std::string& path);

  const Environment env_;
  uint64_t bytes_ = 0;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_WORKBENCH_H_
