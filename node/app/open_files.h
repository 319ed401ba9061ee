// The process's limit of open files, which bounds maxclients.
#ifndef SLOTMESH_NODE_APP_OPEN_FILES_H_
#define SLOTMESH_NODE_APP_OPEN_FILES_H_

#include <cstdint>

namespace slotmesh::node {

// Raises the limit so that `clients` fit, as far as the system lets. How many fit then: `clients`
// or fewer. `io_threads` is the directive's value.
int64_t MakeRoomForClients(int64_t clients, int64_t io_threads);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_OPEN_FILES_H_
