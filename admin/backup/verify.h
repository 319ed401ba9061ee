// Checks all objects of a repository. Blocks.
#ifndef SLOTMESH_ADMIN_BACKUP_VERIFY_H_
#define SLOTMESH_ADMIN_BACKUP_VERIFY_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/backup/workbench.h"

namespace slotmesh::admin {

struct Verdict {
  uint64_t objects = 0;
  uint64_t bytes = 0;
  uint64_t loaded = 0;    // Snapshots and logs that a scratch node has loaded.
  uint64_t compared = 0;  // Those whose result was compared with a snapshot.
  std::vector<absl::Status> faults;
  std::optional<int64_t> latest_ms;  // The moment that a restore chooses by default.
};

// Checks sums and contiguity, and plans a restore of the latest moment. With `deep`, scratch nodes
// load each full backup, and replay each shard's log from base to base and to its end. A replay
// must give the data of the next base. Fails only for causes outside the repository.
absl::StatusOr<Verdict> VerifyBackups(Workbench& bench, bool deep, int64_t now_ms);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_VERIFY_H_
