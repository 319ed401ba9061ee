// Pure functions that judge the primaries and copies of shards from a ClusterView.
#ifndef SLOTMESH_ADMIN_DIAGNOSIS_SHARD_HEALTH_H_
#define SLOTMESH_ADMIN_DIAGNOSIS_SHARD_HEALTH_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "admin/planning/plan.h"
#include "admin/view/cluster_view.h"

namespace slotmesh::admin {

enum class PrimaryHealth {
  kServing,
  kSuspected,
  kRestarted,  // A new process runs, but it has not resumed the shard.
  kDown,
};
PrimaryHealth HealthOfPrimary(const ClusterView& view, const slots::ShardInfo& shard);
// For example "127.0.0.1:7001 is down". REQUIRES: the shard has a primary that is not serving.
std::string WhyNotServing(const ClusterView& view, const slots::ShardInfo& shard);
// FAILED_PRECONDITION if the shard's primary does not serve, so that no data can move.
absl::Status CheckServing(const ClusterView& view, const slots::ShardInfo& shard);
// All shards whose primary is not serving.
DownShards FindDownShards(const ClusterView& view);

// True if the replica takes over without an operator (SAFETY 13 and 17).
bool IsPromotedUnasked(const ClusterView& view, const slots::NodeId& replica);
// The live replica with the newest data, or nothing if no live replica has finished loading any.
// Among equals, it is `preferred`.
std::optional<slots::NodeId> BestCopy(const ClusterView& view, const slots::ShardInfo& shard,
                                      const slots::NodeId& preferred = {});
// A replica of another shard that retains the copy of a former one, or null. Its report does not
// say of which, so that may be `shard`.
const slots::NodeInfo* FindRetainedCopy(const ClusterView& view, const slots::ShardInfo& shard);
// True if the member is its shard's serving primary, or a connected replica in the in-sync set.
bool HasShardData(const ClusterView& view, const slots::NodeId& member);
// Why a new replica receives no data. Empty if nothing is known to be wrong.
std::string ObstacleToCopy(const ClusterView& view, const slots::NodeId& replica);
// The highest number of keys that a member of the shard has last reported, as in "1000 keys".
// Zero counts as unknown.
std::string DescribeKeys(const ClusterView& view, const slots::ShardInfo& shard);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DIAGNOSIS_SHARD_HEALTH_H_
