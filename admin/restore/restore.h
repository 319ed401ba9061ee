// Brings the keys of RDB files, or some of them, back into a running cluster of any shape.
//
// It reads the files twice. The first pass checks them and asks the cluster which keys exist, so a
// refusal changes nothing. Blocks. Its memory does not grow with the number of keys.
#ifndef SLOTMESH_ADMIN_RESTORE_RESTORE_H_
#define SLOTMESH_ADMIN_RESTORE_RESTORE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/import/writer.h"
#include "admin/restore/key_batches.h"

namespace slotmesh::admin {

struct RestoreOptions {
  std::vector<std::string> paths;     // RDB files, or folders that have some named *.rdb.
  std::vector<std::string> patterns;  // A key must match one of them, if there are any.
  std::optional<int> database;
  bool replace = false;
  bool shifts_expiries = false;
  bool dry_run = false;
};

// Numbers of keys, except for `libraries`. A dry run reports what a real one would do.
struct RestoreReport {
  uint64_t restored = 0;
  uint64_t expired = 0;
  // With `replace`, a dry run counts the restored keys that exist. Without it, these are the keys
  // that clients created during the restore, and that it has left alone.
  uint64_t existing = 0;
  // They are in a kind of database that the target's port does not serve.
  uint64_t other_databases = 0;
  uint64_t libraries = 0;
};

// An ordinary port gets the files' ordinary databases. So does a single port or a standalone
// server, unless the files have whole databases: it then gets those that belong to no user.
// Function libraries come only with all keys. Calls `go_on` as KeyBatches does; `keys` is 0 in the
// first pass.
absl::StatusOr<RestoreReport> Restore(const RestoreOptions& options,
                                      const ClusterWriter::Environment& cluster,
                                      KeyBatches::GoOn go_on);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_RESTORE_H_
