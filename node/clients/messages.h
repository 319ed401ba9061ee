// What an engine sends to clients besides replies, in one place: pub/sub, client side caching,
// MONITOR.
//
// Engine thread only. Borrows the client table.
#ifndef SLOTMESH_NODE_CLIENTS_MESSAGES_H_
#define SLOTMESH_NODE_CLIENTS_MESSAGES_H_

#include "node/clients/client_table.h"
#include "node/clients/monitors.h"
#include "node/clients/pubsub.h"
#include "node/clients/pushes.h"
#include "node/clients/tracking.h"

namespace slotmesh::node {

struct Messages {
  explicit Messages(const ClientTable& clients)
      : pubsub(pushes), tracking(pushes, clients), monitors(pushes) {}

  // The client is going away, or starts afresh (RESET).
  void Forget(Client& client) {
    pubsub.Forget(client);
    tracking.Forget(client);
    monitors.Forget(client);
  }

  Pushes pushes;
  PubSub pubsub;
  Tracking tracking;
  Monitors monitors;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLIENTS_MESSAGES_H_
