// The scripts that this node shares with its cluster (functions/shared_scripts.h), on the channel
// of published messages.
//
// Each tenant's cache is shared by itself. Its frames begin with the byte 12 and the tenant, since
// protocol 4. Engine thread only; borrows its parts.
#ifndef SLOTMESH_NODE_MEMBER_SCRIPT_SHARING_H_
#define SLOTMESH_NODE_MEMBER_SCRIPT_SHARING_H_

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "functions/functions.h"
#include "node/cluster/serving/cluster_state.h"
#include "slots/ids.h"

namespace slotmesh::node {

class ScriptSharing {
 public:
  // False if the frame was not taken.
  using SendFrame = std::function<bool(const slots::NodeId& to, std::string frame)>;

  ScriptSharing(functions::Functions& functions, ClusterState& state, SendFrame send);
  ~ScriptSharing();
  ScriptSharing(const ScriptSharing&) = delete;
  ScriptSharing& operator=(const ScriptSharing&) = delete;

  // Call after each new picture.
  void FollowTenants();
  // False if the frame is about something else, or its sender has left the cluster.
  bool OnFrame(const slots::NodeId& from, std::string_view frame);
  void OnLost(const slots::NodeId& peer);
  void Tick();

 private:
  class Channel;

  functions::Functions& functions_;
  ClusterState& state_;
  const SendFrame send_;
  std::map<std::string, std::unique_ptr<Channel>, std::less<>> channels_;  // By tenant.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_SCRIPT_SHARING_H_
