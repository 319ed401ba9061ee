// Waits for the messages that this node has sent to other nodes. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_AFTER_DELIVERY_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_AFTER_DELIVERY_H_

#include <functional>
#include <utility>

#include "node/engine/all_nodes.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

// Calls `then` once their subscribers have them, which may be within this call. AllNodes bounds the
// wait for a node that does not answer.
inline void AfterDelivery(Engine& engine, std::function<void()> then) {
  RemotePublisher* remote = engine.messages.pubsub.remote();
  const AllNodes::Ticket ticket = remote == nullptr ? 0 : remote->ConfirmDelivery();
  if (ticket == 0) return then();
  engine.all_nodes->Await(ticket, [then = std::move(then)](const AllNodes::Answers&) { then(); });
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_AFTER_DELIVERY_H_
