// Parses the reply to CLUSTER NODES of slotmesh, Redis and Valkey. Pure.
#ifndef SLOTMESH_ADMIN_RESP_CLUSTER_NODES_H_
#define SLOTMESH_ADMIN_RESP_CLUSTER_NODES_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "admin/view/address.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

struct ListedNode {
  std::string id;
  HostPort address;  // A port that is not known is 0.
  uint16_t bus_port = 0;
  bool is_healthy_primary = false;
  std::string primary;  // The id of a replica's primary.
  slots::SlotSet slots;
  std::map<slots::Slot, std::string> leaving;  // Slots that move key by key, with the target's id.
};

// The node that has replied is the first. The result is empty if `text` lacks that node. Skips
// malformed lines. `asked_host` replaces a missing host.
std::vector<ListedNode> ParseClusterNodes(const std::string& text, const std::string& asked_host);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESP_CLUSTER_NODES_H_
