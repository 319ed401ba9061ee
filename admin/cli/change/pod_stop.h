// What a pod does before Kubernetes stops it.
//
// The stop hook runs for restarts and for scale-downs alike, and only the StatefulSet's size tells
// them apart. A pod beyond that size waits until the cluster has removed its member. Any other pod
// waits until the cluster can spare it (stop_claim.h), and hands its primary role to a replica. It
// does not wait if all pods stop: at size 0, or after a deletion. If the size is unknown, the
// member stays, because a restart must never move slots.
//
// The function blocks. All I/O and time go through PodStopEnvironment.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_POD_STOP_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_POD_STOP_H_

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/rpc/admin.pb.h"

namespace slotmesh::admin {

// How long the hook retries an API server that does not answer.
inline constexpr absl::Duration kApiPatience = absl::Seconds(20);
// How long the hook waits for a live replica to take over, or for its own silent node.
inline constexpr absl::Duration kNodePatience = absl::Seconds(60);

struct PodStopEnvironment {
  std::function<absl::StatusOr<uint32_t>()> read_limit;  // As ReadOrdinalLimit.
  // The ScaleDown call on the pod's node. Returns true once the node has left.
  std::function<absl::StatusOr<bool>(uint32_t ordinal_limit)> scale_down;
  std::function<absl::StatusOr<wire::ClusterStatus>()> status;  // Of the pod's node.
  std::function<absl::Status(const wire::Node& replica)> take_over;
  // As ClaimStop(), for the pod's node. Empty if that node does not answer.
  std::function<std::string()> claim_stop;
  std::function<void(const std::string& line)> report;
  std::function<absl::Time()> now;
  std::function<void(absl::Duration)> sleep;
};

// Returns a sentence that says what was done. A member that stays keeps redirecting clients for
// `linger`. An error does not skip the hand-over, because the pod stops in any case.
absl::StatusOr<std::string> PrepareToStop(uint32_t ordinal, absl::Duration linger,
                                          const PodStopEnvironment& environment);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_POD_STOP_H_
