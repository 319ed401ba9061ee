// The members of the cluster as AllNodes needs them: the engine's picture, and the bus's channel of
// published messages. Engine thread only; borrows its parts.
#ifndef SLOTMESH_NODE_MEMBER_MEMBER_NETWORK_H_
#define SLOTMESH_NODE_MEMBER_MEMBER_NETWORK_H_

#include <cstdint>
#include <string>
#include <utility>

#include "node/cluster/all_nodes/frames.h"
#include "node/cluster/all_nodes/network.h"
#include "node/cluster/pubsub/forwarder.h"
#include "node/cluster/serving/cluster_state.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {

class MemberNetwork : public all_nodes::Network {
 public:
  MemberNetwork(PubSubNetwork& channel, const ClusterState& state, Engine& engine)
      : channel_(channel), state_(state), engine_(engine) {}

  slots::NodeId self() const override { return state_.self_id(); }
  bool Send(const slots::NodeId& to, std::string frame) override {
    return channel_.Send(to, std::move(frame));
  }
  bool IsMember(const slots::NodeId& node) const override { return channel_.IsMember(node); }
  bool IsLive(const slots::NodeId& node) const override {
    const PeerHealth* peer = state_.FindPeer(node);
    return peer != nullptr && IsLive(*peer);
  }
  void ForEachLive(absl::FunctionRef<void(const slots::NodeId&)> visit) const override {
    for (const PeerHealth& peer : state_.picture().peers) {
      if (IsLive(peer)) visit(peer.node);
    }
  }
  slots::MapVersion map_version() const override { return state_.map().version(); }
  int64_t node_timeout_ms() const override { return engine_.config.cluster_node_timeout; }
  int64_t MonotonicMillis() const override {
    return engine_.clock.MonotonicNanos() / kNanosPerMilli;
  }

 private:
  // A member that was never heard is assumed to be of this release.
  static bool IsLive(const PeerHealth& peer) {
    return peer.state != gossip::State::kDead &&
           (peer.protocol == 0 || peer.protocol >= all_nodes::kSince);
  }

  PubSubNetwork& channel_;
  const ClusterState& state_;
  Engine& engine_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_MEMBER_NETWORK_H_
