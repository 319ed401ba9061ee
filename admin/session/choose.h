// Members of a cluster as a member has told of them: by the name that the user gives, and by what
// they are good for. Pure; the nodes are `status`'s.
#ifndef SLOTMESH_ADMIN_SESSION_CHOOSE_H_
#define SLOTMESH_ADMIN_SESSION_CHOOSE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/rpc/admin.pb.h"
#include "admin/rpc/wire_enums.h"
#include "admin/view/member_name.h"

namespace slotmesh::admin {

// The port for plain-text clients, else the TLS port. 0 if neither is known.
uint32_t ClientPort(const wire::Node& node);
// "127.0.0.1:7000" or "[::1]:7000". The id if no port is known.
std::string AddressText(const wire::Node& node);

inline bool AnyMember(const wire::Node&) { return true; }
// True for a primary that owns hash slots or whole databases.
inline bool OwnsData(const wire::Node& node) {
  return node.slot_count() > 0 || node.database_count() > 0;
}

// Finds a member by any name that FindNamed() understands, and fails as FindNamed() does.
absl::StatusOr<const wire::Node*> FindMember(const wire::ClusterStatus& status,
                                             const std::string& name,
                                             const ResolveHost& resolve = nullptr);
// Null if there is none.
const wire::Node* FindById(const wire::ClusterStatus& status, const std::string& id);
// The member that has sent `status`. Null if it does not list itself.
const wire::Node* SelfOf(const wire::ClusterStatus& status);
std::vector<const wire::Node*> SortedByAddress(const wire::ClusterStatus& status);
// Null if there is none.
const wire::Node* PrimaryOf(const wire::ClusterStatus& status, const std::string& shard);
// The id of a replica's primary. Empty for other roles, and if the shard has no primary.
std::string PrimaryIdOf(const wire::ClusterStatus& status, const wire::Node& node);
// The online replica that should replace the shard's primary. It has a copy and the required
// modules. Preferred, in this order: in sync, linked, without cluster-replica-no-failover, furthest
// ahead. Null if there is none. The default candidates are those to which a primary can hand over.
const wire::Node* BestReplica(
    const wire::ClusterStatus& status, const std::string& shard,
    absl::FunctionRef<bool(const wire::Node&)> is_candidate = FollowsStream);
// Ids of all members, shard by shard, replicas before their primary; those without a shard first.
std::vector<std::string> RestartOrder(const wire::ClusterStatus& status);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SESSION_CHOOSE_H_
