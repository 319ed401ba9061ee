// A fake of AllNodes that reaches no member. A test overrides the calls that it observes.
#ifndef SLOTMESH_NODE_ENGINE_TESTING_ABSENT_PEERS_H_
#define SLOTMESH_NODE_ENGINE_TESTING_ABSENT_PEERS_H_

#include <functional>

#include "node/engine/all_nodes.h"

namespace slotmesh::node {

class AbsentPeers : public AllNodes {
 public:
  slots::NodeId self() const override { return {}; }
  void Serve(Topic, Answerer) override {}
  Ticket Call(Topic, Args) override { return 0; }
  bool CanCall(const slots::NodeId&) const override { return true; }
  bool CallOne(const slots::NodeId&, Topic, Args, Ticket*) override { return false; }
  bool IsPending(Ticket) const override { return false; }
  void Await(Ticket, std::function<void(const Answers&)>) override {}
  void AwaitMapKnown(slots::MapVersion, std::function<void()>) override {}
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_TESTING_ABSENT_PEERS_H_
