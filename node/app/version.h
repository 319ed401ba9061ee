// This build's version.
#ifndef SLOTMESH_NODE_APP_VERSION_H_
#define SLOTMESH_NODE_APP_VERSION_H_

#include <string_view>

namespace slotmesh::node {

extern const std::string_view kVersion;  // Such as "1.4.0".

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_VERSION_H_
