// Notifies this node's Sentinel clients when another member has failed or left.
//
// Clients such as Jedis ask a Sentinel once, and then only listen on the channel +switch-master.
// Any of them may be using the lost member, so each gets this node as the new primary. The message
// goes to no other node and to no pattern, so applications do not see it. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_SENTINEL_EVENTS_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_SENTINEL_EVENTS_H_

#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <string_view>

#include "node/cluster/serving/cluster_state.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

class SentinelEvents {
 public:
  // The newest names that clients have asked for. Those of sentinel-master-names always count.
  static constexpr size_t kServicesMax = 256;
  static constexpr size_t kNameBytesMax = 256;

  SentinelEvents(Engine& engine, const ClusterState& state) : engine_(engine), state_(state) {}

  void NoteService(std::string_view name);
  // Call after each new picture.
  void OnPicture();

 private:
  void Announce(std::string_view lost_address);

  Engine& engine_;
  const ClusterState& state_;
  std::deque<std::string> services_;
  std::map<slots::NodeId, std::string> live_;  // The other live members, with "ip port".
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_SENTINEL_EVENTS_H_
