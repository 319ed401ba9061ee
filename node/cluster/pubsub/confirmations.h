// Finds out when other nodes have delivered the messages that this node has sent them.
//
// A node reads a request after all earlier frames of its caller, so its answer is the confirmation.
// Only nodes that were sent something are asked. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_PUBSUB_CONFIRMATIONS_H_
#define SLOTMESH_NODE_CLUSTER_PUBSUB_CONFIRMATIONS_H_

#include <set>

#include "node/engine/all_nodes.h"
#include "slots/ids.h"

namespace slotmesh::node {

class Confirmations {
 public:
  explicit Confirmations(AllNodes& all_nodes) : all_nodes_(all_nodes) {}

  void NoteSent(const slots::NodeId& to) { unasked_.insert(to); }

  // See RemotePublisher::ConfirmDelivery.
  AllNodes::Ticket Confirm() {
    const bool pending = all_nodes_.IsPending(ticket_);
    if (unasked_.empty()) return pending ? ticket_ : 0;
    // The new ticket must also cover the messages of one that has not ended.
    if (!pending) asked_.clear();
    asked_.merge(unasked_);
    unasked_.clear();
    ticket_ = 0;
    for (const slots::NodeId& node : asked_) {
      if (all_nodes_.CanCall(node)) all_nodes_.CallOne(node, Topic::kDelivered, {}, &ticket_);
    }
    return ticket_;
  }

 private:
  AllNodes& all_nodes_;
  std::set<slots::NodeId> unasked_;
  std::set<slots::NodeId> asked_;  // By `ticket_`.
  AllNodes::Ticket ticket_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_PUBSUB_CONFIRMATIONS_H_
