// Refuses a change of users or settings after which no administrator, or no replica, could log in.
//
// It judges by the cluster's users and this node's own. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_SHARED_LOCKOUT_H_
#define SLOTMESH_NODE_CLUSTER_SHARED_LOCKOUT_H_

#include "absl/status/status.h"
#include "node/cluster/shared/config_draft.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

// The directives with which a replica logs in.
inline constexpr std::string_view kPrimaryauth = "primaryauth";
inline constexpr std::string_view kPrimaryuser = "primaryuser";

// True if the node needs a login only because of the cluster's default user.
bool HasOnlySharedPassword(const AccessControl& access);

// FAILED_PRECONDITION says who is locked out, and how to avoid it. A login that already fails in
// `before` does not count.
absl::Status CheckLockout(const Engine& engine, const ConfigDraft& before, const ConfigDraft& after,
                          bool has_replicas);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SHARED_LOCKOUT_H_
