// The cluster as this package sees it. node/member implements it over the bus, tests in memory.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_ALL_NODES_NETWORK_H_
#define SLOTMESH_NODE_CLUSTER_ALL_NODES_NETWORK_H_

#include <cstdint>
#include <string>

#include "absl/functional/function_ref.h"
#include "slots/ids.h"
#include "slots/slot_map.h"

namespace slotmesh::node::all_nodes {

class Network {
 public:
  virtual ~Network() = default;

  virtual slots::NodeId self() const = 0;
  // Frames to one node arrive in order. Returns false if the connection is full or broken.
  virtual bool Send(const slots::NodeId& to, std::string frame) = 0;
  virtual bool IsMember(const slots::NodeId& node) const = 0;
  // True for another member that is not declared dead and that understands these frames.
  virtual bool IsLive(const slots::NodeId& node) const = 0;
  virtual void ForEachLive(absl::FunctionRef<void(const slots::NodeId&)> visit) const = 0;
  // The version of the map by which this node's engine serves.
  virtual slots::MapVersion map_version() const = 0;
  virtual int64_t node_timeout_ms() const = 0;
  virtual int64_t MonotonicMillis() const = 0;
};

}  // namespace slotmesh::node::all_nodes

#endif  // SLOTMESH_NODE_CLUSTER_ALL_NODES_NETWORK_H_
