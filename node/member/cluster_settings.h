// Derives what the cluster needs from the configuration: ports, addresses and options.
//
// Pure functions. An error's message is ready for the log.
#ifndef SLOTMESH_NODE_MEMBER_CLUSTER_SETTINGS_H_
#define SLOTMESH_NODE_MEMBER_CLUSTER_SETTINGS_H_

#include <cstdint>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/cluster/control/control_node.h"
#include "node/config/config.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

// The client port from which the bus port and the HTTP port are derived. With tls-cluster it is the
// TLS port, because CLUSTER MEET names that port.
inline int64_t BasePort(const Config& config) {
  return config.tls_cluster && config.tls_port != 0 ? config.tls_port : config.first_port();
}
// The HTTP port is BasePort() plus this, unless it is set.
inline constexpr int kHttpPortOffset = 30000;

// The port that the bus listens on.
absl::StatusOr<uint16_t> BusPort(const Config& config);

// The directives that WhatToAnnounce() reads and that can change while the node runs.
inline constexpr std::string_view kAnnounced[] = {
    "cluster-announce-ip",
    "cluster-announce-hostname",
    "cluster-announce-port",
    "cluster-announce-tls-port",
    "cluster-announce-bus-port",
    "cluster-announce-human-nodename",
    "cluster-announce-client-ipv4",
    "cluster-announce-client-ipv6",
    "cluster-announce-client-port",
    "cluster-announce-client-tls-port",
    "cluster-replica-no-failover",
    "availability-zone",
    "port",
    "tls-port",
};

inline constexpr std::string_view kSeedDirectives[] = {"cluster-seeds"};

// The addresses, names and labels that this node announces to the cluster.
absl::StatusOr<slots::NodeInfo> WhatToAnnounce(const Config& config);

absl::StatusOr<ControlOptions> ControlOptionsOf(const Config& config, slots::BootId boot);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_CLUSTER_SETTINGS_H_
