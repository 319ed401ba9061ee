// Writes to the log why the server refused or closed a client's connection.
#ifndef SLOTMESH_NODE_APP_CONNECTION_LOG_H_
#define SLOTMESH_NODE_APP_CONNECTION_LOG_H_

#include "node/net/server.h"
#include "node/replication/replicas.h"
#include "slots/base/log.h"

namespace slotmesh::node {

// Covers failures of accept() and of TLS handshakes, HTTP requests and malformed requests. `log`
// must outlive `server`. Engine thread only.
void LogConnectionFaults(Server& server, const Replicas& replicas, Log& log);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_CONNECTION_LOG_H_
