// Copies the keys and function libraries of an RDB file into a cluster.
//
// Blocks until the cluster has all of them. Reads the file twice, and never writes to it. The first
// pass checks all of it, so a bad file leaves the cluster unchanged. Holds one value and one batch
// of payloads in memory at a time.
#ifndef SLOTMESH_ADMIN_RESTORE_IMPORT_FILE_H_
#define SLOTMESH_ADMIN_RESTORE_IMPORT_FILE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/import/import.h"
#include "admin/writer/writer.h"

namespace slotmesh::admin {

struct ImportedFile {
  uint64_t copied = 0;
  uint64_t expired = 0;  // Keys that were left out.
  uint64_t evicted = 0;  // By the destination.
  std::vector<std::string> replica_warnings;
};

// Calls `go_on` after each batch, and returns CANCELLED if that is false. Other errors name the
// file and its fault, or are those of ClusterWriter. Without `replace`, the file's databases must
// be empty in the cluster.
// A dry run only checks and counts.
absl::StatusOr<ImportedFile> ImportFile(const std::string& path,
                                        const ClusterWriter::Environment& cluster, bool replace,
                                        bool dry_run,
                                        absl::FunctionRef<bool(const ImportProgress&)> go_on);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_IMPORT_FILE_H_
