// A network in memory, for tests. Frames wait in a queue until the test delivers them.
#ifndef SLOTMESH_NODE_CLUSTER_ALL_NODES_TESTING_TEST_NETWORK_H_
#define SLOTMESH_NODE_CLUSTER_ALL_NODES_TESTING_TEST_NETWORK_H_

#include <cstdint>
#include <deque>
#include <set>
#include <string>
#include <utility>

#include "node/cluster/all_nodes/network.h"

namespace slotmesh::node::all_nodes {

inline slots::NodeId IdOf(int number) {
  return slots::NodeId::FromBytes(std::string(20, static_cast<char>(number)));
}

// The state that all nodes share.
struct Wire {
  static constexpr int64_t kNodeTimeoutMillis = 5000;
  struct Frame {
    slots::NodeId from;
    slots::NodeId to;
    slots::BootId boot = 0;
    std::string bytes;
  };

  // Passes on the queued frames, and those that they cause. Frames to `frozen` nodes stay queued.
  void Deliver(absl::FunctionRef<void(const Frame&)> receive) {
    std::deque<Frame> waiting;
    while (!frames.empty()) {
      Frame frame = std::move(frames.front());
      frames.pop_front();
      if (frozen.contains(frame.to)) {
        waiting.push_back(std::move(frame));
      } else {
        receive(frame);
      }
    }
    frames = std::move(waiting);
  }

  std::deque<Frame> frames;
  std::set<slots::NodeId> members;
  std::set<slots::NodeId> dead;
  std::set<slots::NodeId> frozen;
  int64_t now_ms = 1000;
  bool full = false;  // No frame can be sent.
};

// One node's end of the wire.
class TestNetwork : public Network {
 public:
  TestNetwork(Wire& wire, int number, slots::BootId boot)
      : wire_(wire), self_(IdOf(number)), boot_(boot) {
    wire.members.insert(self_);
  }

  slots::NodeId self() const override { return self_; }
  bool Send(const slots::NodeId& to, std::string frame) override {
    if (!wire_.full) wire_.frames.push_back({self_, to, boot_, std::move(frame)});
    return !wire_.full;
  }
  bool IsMember(const slots::NodeId& node) const override { return wire_.members.contains(node); }
  bool IsLive(const slots::NodeId& node) const override {
    return node != self_ && IsMember(node) && !wire_.dead.contains(node);
  }
  void ForEachLive(absl::FunctionRef<void(const slots::NodeId&)> visit) const override {
    for (const slots::NodeId& node : wire_.members) {
      if (IsLive(node)) visit(node);
    }
  }
  slots::MapVersion map_version() const override { return version; }
  int64_t node_timeout_ms() const override { return Wire::kNodeTimeoutMillis; }
  int64_t MonotonicMillis() const override { return wire_.now_ms; }

  slots::MapVersion version;

 private:
  Wire& wire_;
  slots::NodeId self_;
  slots::BootId boot_;
};

}  // namespace slotmesh::node::all_nodes

#endif  // SLOTMESH_NODE_CLUSTER_ALL_NODES_TESTING_TEST_NETWORK_H_
