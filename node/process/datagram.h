// Messages to other programs of this machine, one at a time.
#ifndef SLOTMESH_NODE_PROCESS_DATAGRAM_H_
#define SLOTMESH_NODE_PROCESS_DATAGRAM_H_

#include <string_view>

namespace slotmesh::node {

// To the local socket of this name ('@' at its front: an abstract one), without waiting. 0, or the
// error's number. Safe in a handler of signals.
int SendDatagram(std::string_view socket_name, std::string_view text);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_DATAGRAM_H_
