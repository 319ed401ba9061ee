// Decides by a user's rights to commands what else it may do or see. Engine thread only.
#ifndef SLOTMESH_NODE_ENGINE_RIGHTS_H_
#define SLOTMESH_NODE_ENGINE_RIGHTS_H_

#include <string_view>

#include "node/acl/user.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

// `command` is an original name as in ACL rules, such as "config|get". REQUIRES: it takes no keys.
bool HasRight(const Engine& engine, const AclUser& user, std::string_view command);

// An administrator may change users, and so can give itself every other right. Only it may read the
// cluster's secret and the passwords among the settings.
bool IsAdministrator(const Engine& engine, const AclUser& user);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_RIGHTS_H_
