// The relay's counters, and its current links and waiting clients. Plain data.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_RELAY_STATS_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_RELAY_STATS_H_

#include <cstdint>

namespace slotmesh::node {

struct RelayStats {
  struct Totals {
    uint64_t requests = 0;         // A transaction counts once, and a retry does not count.
    uint64_t closed_in_doubt = 0;  // Clients whose link broke while a request may have run.
    uint64_t closed_unserved = 0;  // Clients whose request no owner has run in time.
  };

  Totals totals;
  uint64_t open_links = 0;
  // These two omit the clients whose command may wait by itself at its owner, as BLPOP does.
  uint64_t waiting_clients = 0;
  int64_t longest_wait_ms = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_RELAY_STATS_H_
