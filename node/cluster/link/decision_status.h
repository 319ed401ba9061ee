// Statuses that report the outcome of a change to the cluster.
//
// The status code tells callers what happened. The message is a plain sentence without a RESP error
// code, so logs and the admin CLI can show it as it is. WireText (node/resp/errors.h) adds the RESP
// code when the status becomes a reply: CLUSTERDOWN for NoMajorityError, otherwise ERR.
#ifndef SLOTMESH_NODE_CLUSTER_LINK_DECISION_STATUS_H_
#define SLOTMESH_NODE_CLUSTER_LINK_DECISION_STATUS_H_

#include <string_view>

#include "absl/status/status.h"

namespace slotmesh::node {

// Unavailable: no majority of the voters answered in time.
absl::Status NoMajorityError(std::string_view message);

// `status` with another status code. The message and the RESP code stay the same.
absl::Status WithStatusCode(absl::StatusCode code, const absl::Status& status);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_LINK_DECISION_STATUS_H_
