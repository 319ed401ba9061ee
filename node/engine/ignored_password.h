// Detects a `requirepass` that the rules of the user `default` have replaced.
//
// As in Redis and Valkey, an ACL file or a `user default` line wins over `requirepass`. An ACL file
// that does not mention `default` removes that user's password. Engine thread only.
#ifndef SLOTMESH_NODE_ENGINE_IGNORED_PASSWORD_H_
#define SLOTMESH_NODE_ENGINE_IGNORED_PASSWORD_H_

#include <string>

#include "node/engine/engine.h"

namespace slotmesh::node {

// A line for the log if `requirepass` is set but is not the password of `default`; otherwise empty.
std::string WarningOfIgnoredPassword(const Engine& engine);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_IGNORED_PASSWORD_H_
