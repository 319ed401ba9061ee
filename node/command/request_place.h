// Tells from a command's row where a request on the single port runs. Pure functions.
#ifndef SLOTMESH_NODE_COMMAND_REQUEST_PLACE_H_
#define SLOTMESH_NODE_COMMAND_REQUEST_PLACE_H_

#include "node/command/client.h"
#include "node/command/registry.h"

namespace slotmesh::node {

// Never returns kByData or kOnlyOnSinglePort: those become kOwner or kHere.
CommandPlace PlaceOf(const Command& command);

// True if the command reads or changes its connection. It cannot share a transaction with commands
// for the owner, because the owner has only a stand-in for the connection.
bool ConcernsConnection(const Command& command);

// True if the request must run on the owner of the selected database. EXEC must if one of its
// commands must, or selects a database, or if the owner has the client's watched keys.
bool IsForOwner(const Client& client, const Command& command);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMAND_REQUEST_PLACE_H_
