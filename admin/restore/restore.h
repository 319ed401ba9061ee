// Brings saved data, or some of its keys, back into a running cluster of any shape.
//
// A restore cannot be undone, and the target may be in use. So it reads the files twice. The first
// pass checks them, asks the target which keys exist and plans the other steps, so a refusal
// changes nothing. The second pass writes. Blocks. Its memory does not grow with the number of
// keys.
#ifndef SLOTMESH_ADMIN_RESTORE_RESTORE_H_
#define SLOTMESH_ADMIN_RESTORE_RESTORE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/restore/key_batches.h"
#include "admin/restore/restore_target.h"
#include "admin/restore/saved_keys.h"

namespace slotmesh::admin {

struct RestoreOptions {
  KeyChoice choice;
  // Without one of these two, an existing key refuses the restore.
  bool replace = false;
  bool keep_existing = false;
  bool accept_data_loss = false;  // Allows evictions.
  bool dry_run = false;
  bool without_config = false;  // Leaves out users and settings.
  bool without_module_data = false;
};

// A dry run reports what a real one would do.
struct RestoreReport {
  // These four count keys.
  uint64_t restored = 0;
  uint64_t expired = 0;
  // With `replace`, a dry run counts the restored keys that exist. Without it, these are the keys
  // that the restore has left alone. Unless `keep_existing` is set, clients created them meanwhile.
  uint64_t existing = 0;
  // They are in a kind of database that the target's port does not serve.
  uint64_t other_databases = 0;

  uint64_t libraries = 0;
  uint64_t indexes = 0;
  uint64_t new_databases = 0;
  uint64_t users = 0;
  std::vector<std::string> settings;  // Their names.
  std::vector<backup::RequiredModule> required_modules;
  std::vector<std::string> kept;            // See ConfigPlan.
  std::vector<std::string> warnings;        // Sentences.
  std::vector<std::string> index_failures;  // See IndexReport.
};

// A cluster's ordinary port gets all databases. Any other target gets either the ordinary ones, or
// the whole ones of the chosen user or of none. If both have keys, a single port gets the whole
// ones, and a standalone node refuses. A single port refuses to mix the keys of two owners. A
// partial choice leaves out users, settings and modules' records. Calls `go_on` as KeyBatches does;
// `keys` is 0 in the first pass.
absl::StatusOr<RestoreReport> Restore(const SavedData& data, const RestoreOptions& options,
                                      RestoreTarget& target, int64_t now_ms,
                                      KeyBatches::OnProgress go_on);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_RESTORE_H_
