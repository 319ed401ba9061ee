// The names of the values of maxmemory-policy, for the policies of whole databases. Pure functions.
#ifndef SLOTMESH_NODE_CONFIG_MAXMEMORY_POLICY_H_
#define SLOTMESH_NODE_CONFIG_MAXMEMORY_POLICY_H_

#include <optional>
#include <string_view>

#include "node/config/config.h"

namespace slotmesh::node {

// Accepts only the lower-case names that CONFIG GET reports.
std::optional<MaxmemoryPolicy> ParseMaxmemoryPolicy(std::string_view name);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CONFIG_MAXMEMORY_POLICY_H_
