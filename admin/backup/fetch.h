// Chooses the backup for a moment, and brings its data to the local disk. Blocks.
#ifndef SLOTMESH_ADMIN_BACKUP_FETCH_H_
#define SLOTMESH_ADMIN_BACKUP_FETCH_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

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
// data before it, or if it began exactly then.
absl::StatusOr<ChosenBackup> ChooseBackup(const backup::Contents& contents,
                                          std::optional<int64_t> at_ms);

// DATA_LOSS unless a restore can use the logs nearly up to their ends. The logs were listed from
// `listed_ms` on, so later segments of a running backup do not count.
absl::Status CheckEndOfLogs(const backup::Contents& contents, int64_t listed_ms);

struct FetchOptions {
  std::optional<int64_t> at_ms;
  std::string full_folder;  // If not empty, only this full backup counts.
  bool with_discarded = false;
  bool needs_record = true;  // The users and settings are to be restored.
  int64_t now_ms = 0;
};

struct FetchedBackup {
  SavedData data;
  int64_t ms = 0;  // No write is later.
  bool continuous = false;
  int64_t spread_ms = 0;  // The moments of two slots differ by at most about this.
  // These were moving key by key, so their keys are from the moments of two shards.
  slots::SlotSet inexact;
  std::vector<std::string> warnings;  // Faults that did not prevent it.
};

absl::StatusOr<FetchedBackup> FetchBackup(Workbench& bench, const FetchOptions& options);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_FETCH_H_
