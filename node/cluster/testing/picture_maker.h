// Makes the pictures of a cluster whose ledger and peer reports a test sets directly. For tests.
#ifndef SLOTMESH_NODE_CLUSTER_TESTING_PICTURE_MAKER_H_
#define SLOTMESH_NODE_CLUSTER_TESTING_PICTURE_MAKER_H_

#include <map>

#include "node/cluster/control/testing/machine_sim.h"
#include "node/cluster/link/control_link.h"

namespace slotmesh::node {

class PictureMaker {
 public:
  machine_sim::Log& log() { return log_; }
  // The node's state as all others see it. By default it is alive and has reported nothing.
  PeerHealth& peer(int node) { return peers_[machine_sim::NodeOf(node)]; }
  void Kill(int node) { peer(node).state = gossip::State::kDead; }

  ClusterPicture PictureOf(int self) {
    ClusterPicture picture;
    picture.map = log_.state().map();
    picture.decided = log_.state().SharedView();
    for (const ledger::NodeBoot& member : log_.view().members) {
      if (member.node == machine_sim::NodeOf(self)) continue;
      picture.peers.push_back(peers_[member.node]);
      picture.peers.back().node = member.node;
    }
    return picture;
  }

 private:
  machine_sim::Log log_;
  std::map<slots::NodeId, PeerHealth> peers_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_TESTING_PICTURE_MAKER_H_
