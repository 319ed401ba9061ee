// Compares a node's own definition of a user with the shared user that hides it. Pure functions.
#ifndef SLOTMESH_NODE_COMMANDS_ACL_HIDDEN_USER_H_
#define SLOTMESH_NODE_COMMANDS_ACL_HIDDEN_USER_H_

#include <cstdint>

#include "node/acl/user.h"

namespace slotmesh::node {

enum class HiddenDifference : uint8_t {
  kNone,      // The shared user may have further passwords, as it does during a rotation.
  kRevoked,   // The cluster has deleted or disabled the user, and the own definition enables it.
  kDisabled,  // Only the own definition disables the user.
  kPassword,  // The own definition accepts a password that the shared user refuses.
  kRules,
};

// Returns the first difference that applies. `shared` is null if the cluster has deleted the user.
HiddenDifference CompareHiddenUser(const AclUser& own, const AclUser* shared);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_ACL_HIDDEN_USER_H_
