// The status and the findings of a node outside cluster mode, derived from its INFO. Pure.
#ifndef SLOTMESH_ADMIN_CLI_VIEW_STANDALONE_STATUS_H_
#define SLOTMESH_ADMIN_CLI_VIEW_STANDALONE_STATUS_H_

#include <cstdint>
#include <string_view>

#include "admin/resp/locate.h"
#include "admin/rpc/admin.pb.h"

namespace slotmesh::admin {

// `info` is the reply to INFO ALL, and `min_replicas` the directive min-replicas-to-write.
wire::ClusterStatus StandaloneStatus(const HostPort& node, std::string_view info,
                                     uint64_t min_replicas);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_VIEW_STANDALONE_STATUS_H_
