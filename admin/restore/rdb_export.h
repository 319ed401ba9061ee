// Writes saved data as plain RDB files, which Valkey and Redis load: one for each shard, and one
// for each whole database. Blocks. Its memory does not grow with the number of keys.
#ifndef SLOTMESH_ADMIN_RESTORE_RDB_EXPORT_H_
#define SLOTMESH_ADMIN_RESTORE_RDB_EXPORT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/restore/key_batches.h"
#include "admin/restore/restore.h"
#include "admin/restore/saved_keys.h"

namespace slotmesh::admin {

struct ExportOptions {
  std::string folder;
  bool for_redis = false;  // Valkey and Redis differ in the form of hash fields that expire.
};

struct ExportReport {
  struct File {
    std::string path;
    uint64_t keys = 0;
  };

  std::vector<File> files;
  uint64_t keys = 0;
  uint64_t expired = 0;
};

// Without `restore.replace`, it refuses to overwrite a file. Calls `go_on` as Restore() does.
absl::StatusOr<ExportReport> ExportRdbFiles(const SavedData& data, const RestoreOptions& restore,
                                            const ExportOptions& options, int64_t now_ms,
                                            KeyBatches::OnProgress go_on);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_RDB_EXPORT_H_
