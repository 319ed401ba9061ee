// The process's limit of open files, which bounds maxclients.
#ifndef SLOTMESH_NODE_PROCESS_OPEN_FILES_H_
#define SLOTMESH_NODE_PROCESS_OPEN_FILES_H_

#include <cstdint>

#include "node/config/config_store.h"
#include "slots/base/log.h"

namespace slotmesh::node {

// Raises the limit so that `clients` fit, as far as the system lets. How many fit then: `clients`
// or fewer. `io_threads` is the directive's value.
int64_t MakeRoomForClients(int64_t clients, int64_t io_threads);

// Makes room for maxclients, and lowers maxclients to the room that there is. Otherwise clients
// could take the descriptors that saves and the bus need.
void FitClientsToOpenFiles(ConfigStore& settings, Log& log);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_OPEN_FILES_H_
