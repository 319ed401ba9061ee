// Finds the objects of a continuous backup that no moment within the retention needs.
//
// The retention counts recorded time, so neither a pause nor a wrong clock shortens it (SAFETY 51).
// Full backups never expire. Calls block.
#ifndef SLOTMESH_ADMIN_REPOSITORY_RETENTION_H_
#define SLOTMESH_ADMIN_REPOSITORY_RETENTION_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/repository.h"

namespace slotmesh::backup {

struct Retention {
  std::string shard;
  int64_t keep_ms = 0;
  int64_t margin_ms = 0;
  // An operator has chosen `keep_ms`. Otherwise it may be the default of a promoted replica or of a
  // copy, so a longer retention of the last day's bases holds up the pruning.
  bool confirmed = false;
  // If not empty, the records of users and settings expire too, and so do all other shards.
  std::vector<std::string> all_shards = {};
};

struct Expired {
  std::vector<std::string> names;  // In the order in which they can be deleted.
  int64_t held_keep_ms = 0;        // If not 0, `names` is empty because of this longer retention.
};

absl::StatusOr<Expired> FindExpired(Repository& repository, const Retention& retention);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_RETENTION_H_
