// Both sides of AllNodes::AwaitMapKnown.
//
// The waiting node sends the wanted version to every live member. A member reports its own version
// as soon as that is new enough. Lost frames do no harm, because the waiting node repeats its
// request. Engine thread only; borrows the network.
#ifndef SLOTMESH_NODE_CLUSTER_ALL_NODES_MAP_WAITS_H_
#define SLOTMESH_NODE_CLUSTER_ALL_NODES_MAP_WAITS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "node/cluster/all_nodes/network.h"
#include "slots/ids.h"
#include "slots/slot_map.h"

namespace slotmesh::node::all_nodes {

class MapWaits {
 public:
  static constexpr int64_t kAskAgainMillis = 200;
  // Gossip declares a silent member dead sooner. This limit is for one that only others can reach.
  static constexpr int64_t kNodeTimeoutsMax = 2;

  explicit MapWaits(Network& network) : network_(network) {}

  void Await(const slots::MapVersion& version, std::function<void()> done);

  void OnRequest(const slots::NodeId& from, const slots::MapVersion& wanted);
  void OnReport(const slots::NodeId& from, const slots::MapVersion& version);
  // The peer may have restarted, so its report no longer counts.
  void OnLost(const slots::NodeId& peer) { reported_.erase(peer); }
  // Call after the engine has taken up a picture, and several times a second.
  void Poll();

 private:
  struct Wait {
    slots::MapVersion version;
    int64_t until_ms = 0;
    int64_t asked_ms = 0;
    std::function<void()> done;
  };

  bool HasReported(const slots::NodeId& node, const slots::MapVersion& wanted) const;
  bool IsOver(const Wait& wait) const;
  void AskLaggards(Wait& wait);
  void AnswerAskers();
  void Settle();

  Network& network_;
  std::vector<Wait> waits_;
  std::map<slots::NodeId, slots::MapVersion> reported_;
  // The latest request of each member that this node cannot confirm yet.
  std::map<slots::NodeId, slots::MapVersion> askers_;
};

}  // namespace slotmesh::node::all_nodes

#endif  // SLOTMESH_NODE_CLUSTER_ALL_NODES_MAP_WAITS_H_
