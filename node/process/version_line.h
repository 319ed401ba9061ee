// The line that --version prints, in the form that Redis and Valkey print it.
//
// Tools such as RLTest choose the server's options by the number after "v=". Under the name
// redis-server or valkey-server, the program therefore prints the version that it is compatible
// with. Only a packaged program shows a commit id after "sha=". Thread-safe.
#ifndef SLOTMESH_NODE_PROCESS_VERSION_LINE_H_
#define SLOTMESH_NODE_PROCESS_VERSION_LINE_H_

#include <string>
#include <string_view>

namespace slotmesh::node {

// `called_as` is argv[0]. The result has no line end.
std::string VersionLine(std::string_view called_as);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_VERSION_LINE_H_
