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
  // If not empty, the records of users and settings expire too, and so do all other shards.
  std::vector<std::string> all_shards = {};
};

// Returns the names in the order in which they can be deleted.
absl::StatusOr<std::vector<std::string>> FindExpired(Repository& repository,
                                                     const Retention& retention);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_RETENTION_H_
