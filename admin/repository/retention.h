// Finds the objects of a continuous backup that no moment from a horizon on needs.
//
// It never names a full backup, or the last base of a shard that exists. Calls block.
#ifndef SLOTMESH_ADMIN_REPOSITORY_RETENTION_H_
#define SLOTMESH_ADMIN_REPOSITORY_RETENTION_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/repository.h"
#include "admin/repository/shard_log.h"

namespace slotmesh::backup {

// The position before which the log is not needed. Absent if all of it may be.
std::optional<Position> OldestNeeded(const ShardLog& log, int64_t horizon_ms);

// Each returns names in the order in which they can be deleted. This one fails if the shard has a
// damaged object. All objects of a shard that is `gone` expire with its last mark.
absl::StatusOr<std::vector<std::string>> ExpiredOfShard(Repository& repository,
                                                        const std::string& shard,
                                                        int64_t horizon_ms, bool gone);
// The records of users and settings, and the shards that are not among `existing`.
absl::StatusOr<std::vector<std::string>> ExpiredOfCluster(Repository& repository,
                                                          const std::vector<std::string>& existing,
                                                          int64_t horizon_ms);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_RETENTION_H_
