// Chooses the backup for a moment, and brings its data to the local disk. Blocks.
#ifndef SLOTMESH_ADMIN_BACKUP_FETCH_H_
#define SLOTMESH_ADMIN_BACKUP_FETCH_H_

#include <cstdint>
#include <optional>

#include "absl/status/statusor.h"
#include "admin/backup/workbench.h"
#include "admin/repository/contents.h"
#include "admin/restore/saved_keys.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

// It points into the contents.
struct ChosenBackup {
  int64_t ms = 0;
  const backup::FullManifest* full = nullptr;  // Null for the continuous backup.
};

// Without `at_ms`, chooses the latest moment. It never falls back to an earlier moment because of
// damage. For a moment that is not recorded, it chooses a full backup only if that is the latest
// data before it.
absl::StatusOr<ChosenBackup> ChooseBackup(const backup::Contents& contents,
                                          std::optional<int64_t> at_ms);

struct FetchedBackup {
  SavedData data;
  int64_t ms = 0;  // No write is later.
  bool continuous = false;
  int64_t spread_ms = 0;  // The moments of two slots differ by at most about this.
  // These were moving key by key, so their keys are from the moments of two shards.
  slots::SlotSet inexact;
};

absl::StatusOr<FetchedBackup> FetchBackup(Workbench& bench, std::optional<int64_t> at_ms,
                                          bool with_discarded);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_FETCH_H_
