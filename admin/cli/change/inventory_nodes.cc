#include "admin/cli/change/inventory_nodes.h"

#include <algorithm>

#include "admin/diagnosis/finding.h"
#include "admin/resp/fan_out.h"
#include "admin/session/advice.h"
#include "admin/session/choose.h"
#include "admin/session/connect.h"
#include "admin/setup/document.h"
#include "admin/setup/ports.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// Each machine may choose its number of nodes, whose ports follow each other. The tool sends its
// password only to a server with a certificate of the cluster's CA.
absl::StatusOr<std::vector<std::string>> NodesOfHost(const setup::Host& host, uint32_t first_port,
                                                     const OpenConnection& open) {
  std::vector<std::string> nodes;
  while (nodes.size() < setup::kMachineNodesMax) {
    const HostPort address{host.address(), static_cast<uint16_t>(first_port + nodes.size())};
    const absl::Status reached = open(address).status();
    if (!reached.ok() && nodes.size() >= std::max(host.nodes(), 1u)) break;
    RETURN_IF_ERROR(reached);
    nodes.push_back(ToText(address));
  }
  return nodes;
}

std::string UsageText(const setup::ClusterFolder& folder, const setup::Inventory& inventory) {
  const std::string host = setup::HostForClients(inventory);
  const auto at = [&](int offset) {
    return JoinHostPort(host, inventory.cluster().port() + offset);
  };
  return StrCat("\nCluster clients  rediss://app@", at(0), "\nOther clients    rediss://app@",
                at(setup::kSinglePortOffset), " (the single port, with keys of its own)",
                "\nConsole          https://", at(setup::kMachineHttpOffset),
                "/ as the user console", "\nEvery host answers at these ports. ",
                folder.path().string(), " has ca.crt and USER.password.\n");
}

}  // namespace

absl::StatusOr<std::vector<std::string>> NodesOfProfile(const Invocation& cli) {
  if (cli.connect.cluster_folder.empty()) {
    // A single address names an entry, and hardly a whole cluster.
    std::vector<std::string> listed = SplitNodes(cli.connect.stored_node);
    if (listed.size() > 1) return listed;
    return absl::InvalidArgumentError(
        "name the nodes, or give the --profile that slotmesh init has written");
  }
  const setup::ClusterFolder folder(cli.connect.cluster_folder);
  ASSIGN_OR_RETURN(const setup::Inventory inventory, folder.ReadInventory());
  ASSIGN_OR_RETURN(const OpenConnection open, ClientPorts(cli.connect));
  // A firewall may drop the trial after a host's last port, so all hosts wait at the same time.
  const std::vector<setup::Host> hosts(inventory.hosts().begin(), inventory.hosts().end());
  const auto found = FanOut(hosts, [&](const setup::Host& host) {
    return NodesOfHost(host, inventory.cluster().port(), open);
  });
  std::vector<std::string> nodes;
  for (size_t i = 0; i < hosts.size(); ++i) {
    if (!found[i].ok()) {
      return WithAdvice(found[i].status(),
                        StrCat("Run slotmesh machine up with ", folder.BundleFile(hosts[i]), " on ",
                               hosts[i].name(), ", and open its ports."));
    }
    nodes.insert(nodes.end(), found[i]->begin(), found[i]->end());
  }
  return nodes;
}

absl::Status ConcludeForming(const Invocation& cli, int replicas) {
  ConnectOptions connect = cli.connect;
  connect.cluster_id.clear();  // The profile may still remember an earlier cluster of these nodes.
  ASSIGN_OR_RETURN(const ClusterClient cluster,
                   (Invocation{connect, cli.environment}.OpenCluster()));
  const wire::ClusterStatus& status = cluster.status();
  if (!connect.cluster_id_file.empty())
    RETURN_IF_ERROR(setup::WritePrivateFile(connect.cluster_id_file, status.log() + "\n"));
  if (connect.cluster_folder.empty()) return absl::OkStatus();
  const setup::ClusterFolder folder(cli.connect.cluster_folder);
  ASSIGN_OR_RETURN(setup::Inventory inventory, folder.ReadInventory());
  if (!inventory.cluster().has_replicas()) inventory.mutable_cluster()->set_replicas(replicas);
  RETURN_IF_ERROR(folder.Write(inventory, /*passwords=*/{}, /*ca_key=*/""));
  ASSIGN_OR_RETURN(const std::string notes,
                   folder.WritePrometheusFiles(inventory, ScrapeTargets(inventory, status)));
  cli.ForText().out(StrCat(UsageText(folder, inventory),
                           "Prometheus       prometheus --config.file=",
                           ShellWord(folder.File("prometheus.yml")), "\n", notes));
  return absl::OkStatus();
}

std::vector<HostPort> ScrapeTargets(const setup::Inventory& inventory,
                                    const wire::ClusterStatus& status) {
  std::vector<HostPort> targets;
  for (const wire::Node* const node : SortedByAddress(status)) {
    if (node->http_port() != 0)
      targets.push_back({node->host(), static_cast<uint16_t>(node->http_port())});
  }
  for (const setup::Host& host : inventory.hosts()) {
    if (std::ranges::contains(status.nodes(), host.address(), &wire::Node::host)) continue;
    const uint32_t first = inventory.cluster().port() + setup::kMachineHttpOffset;
    for (uint32_t i = 0; i < std::max(host.nodes(), 1u); ++i)
      targets.push_back({host.address(), static_cast<uint16_t>(first + i)});
  }
  return targets;
}

}  // namespace slotmesh::admin
