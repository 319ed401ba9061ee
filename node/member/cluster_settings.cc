#include "node/member/cluster_settings.h"

#include <algorithm>
#include <string>
#include <utility>

#include "gossip/options.h"
#include "node/cluster/serving/cluster_state.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr int kPortMax = 65535;

// Returns `set` unless it is 0, otherwise `port` plus `offset`.
absl::StatusOr<uint16_t> DerivedPort(std::string_view name, int64_t set, int64_t port, int offset) {
  const int64_t derived = set != 0 ? set : port + offset;
  if (derived > 0 && derived <= kPortMax) return static_cast<uint16_t>(derived);
  return absl::InvalidArgumentError(StrCat("The ", name, " would be ", derived, " (port ", port,
                                           " + ", offset, "), past ", kPortMax, ": set ", name,
                                           " in the configuration"));
}

// The address at which other nodes reach this node.
std::string OwnAddress(const Config& config) {
  if (!config.cluster_announce_ip.empty()) return config.cluster_announce_ip;
  for (const std::string& address : config.cluster_bind) {
    if (!address.starts_with('-') && address != "0.0.0.0" && address != "*") return address;
  }
  return "127.0.0.1";
}

// True if the files contain every acknowledged write after a restart.
bool KeepsEveryWrite(const Config& config) {
  return config.appendonly && config.appendfsync == Fsync::kAlways &&
         !config.no_appendfsync_on_rewrite && config.aof_load_corrupt_tail_max_size == 0;
}

}  // namespace

absl::StatusOr<uint16_t> BusPort(const Config& config) {
  return DerivedPort("cluster-port", config.cluster_port, BasePort(config), kBusPortOffset);
}

absl::StatusOr<slots::NodeInfo> WhatToAnnounce(const Config& config) {
  slots::NodeInfo info;
  info.ip = OwnAddress(config);
  info.hostname = config.cluster_announce_hostname;
  info.zone = config.availability_zone;
  info.arbiter = config.arbiter;
  info.port = static_cast<uint16_t>(config.cluster_announce_port != 0 ? config.cluster_announce_port
                                                                      : config.port);
  const absl::StatusOr<uint16_t> bus =
      DerivedPort("cluster-port",
                  config.cluster_announce_bus_port != 0 ? config.cluster_announce_bus_port
                                                        : config.cluster_port,
                  BasePort(config), kBusPortOffset);
  if (!bus.ok()) return bus.status();
  info.bus_port = *bus;
  if (config.http_port >= 0) {
    // A node whose derived HTTP port does not exist runs without its pages.
    info.http_port =
        DerivedPort("http-port", config.http_port, BasePort(config), kHttpPortOffset).value_or(0);
  }
  const int64_t announced = config.cluster_announce_tls_port;
  info.tls_port = static_cast<uint16_t>(announced != 0 ? announced : config.tls_port);
  info.labels = {.human_name = config.cluster_announce_human_nodename,
                 .client_ipv4 = config.cluster_announce_client_ipv4,
                 .client_ipv6 = config.cluster_announce_client_ipv6,
                 .no_failover = config.cluster_replica_no_failover};
  info.for_clients = {.port = static_cast<uint16_t>(config.cluster_announce_client_port),
                      .tls_port = static_cast<uint16_t>(config.cluster_announce_client_tls_port)};
  return info;
}

absl::StatusOr<ControlOptions> ControlOptionsOf(const Config& config, slots::BootId boot) {
  ControlOptions options;
  options.boot = boot;
  options.node_timeout =
      std::max(gossip::kNodeTimeoutMin, absl::Milliseconds(config.cluster_node_timeout));
  options.keeps_every_write = KeepsEveryWrite(config);
  ASSIGN_OR_RETURN(slots::NodeInfo info, WhatToAnnounce(config));
  options.info = std::move(info);
  return options;
}

}  // namespace slotmesh::node
