// Parses the reply to CLUSTER NODES of slotmesh, Redis and Valkey for ReadLayout(). Pure.
#ifndef SLOTMESH_ADMIN_RESP_CLUSTER_NODES_H_
#define SLOTMESH_ADMIN_RESP_CLUSTER_NODES_H_

#include <string>

#include "admin/resp/layout.h"

namespace slotmesh::admin {

// Skips malformed lines. `shards` lacks the failed nodes that have no slots. `self` is empty if
// `text` lacks the node that has replied. `asked_host` replaces a missing host.
Layout ParseClusterNodes(const std::string& text, const std::string& asked_host);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESP_CLUSTER_NODES_H_
