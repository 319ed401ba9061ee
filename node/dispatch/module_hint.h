// Names the well-known modules behind commands such as JSON.GET, for the error of an unknown
// command.
//
// Engine thread only, because it reads the registry.
#ifndef SLOTMESH_NODE_DISPATCH_MODULE_HINT_H_
#define SLOTMESH_NODE_DISPATCH_MODULE_HINT_H_

#include <string>
#include <string_view>

#include "node/registry/registry.h"

namespace slotmesh::node {

// Returns `error` and a remark on the module that provides `command`. Returns `error` unchanged if
// no such module is known, or if it is loaded.
std::string WithModuleHint(std::string_view error, std::string_view command,
                           const Registry& registry);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DISPATCH_MODULE_HINT_H_
