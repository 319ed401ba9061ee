// ControlSim: the addresses and names of its hosts.
#include <utility>

#include "node/cluster/control/testing/control_sim.h"
#include "slots/base/host_port.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr uint16_t kBusPort = 17000;

std::string NameOf(int host) { return StrCat("host-", host); }

}  // namespace

std::string ControlSim::IpOf(int place) {
  return StrCat("10.0.", place / 200, ".", place % 200 + 1);
}

std::string ControlSim::AddressOf(int place) { return JoinHostPort(IpOf(place), kBusPort); }

int ControlSim::HostAt(const std::string& address) const {
  const auto found = addresses_.find(address);
  return found == addresses_.end() ? -1 : found->second;
}

slots::NodeInfo ControlSim::InfoOf(int host) const {
  slots::NodeInfo info;
  info.ip = IpOf(places_[host]);
  if (options_.hostnames) info.hostname = NameOf(host);
  info.port = 7000;
  info.bus_port = kBusPort;
  info.arbiter = host >= options_.nodes - options_.arbiters;
  return info;
}

void ControlSim::Relocate(std::vector<int> places) {
  places_ = std::move(places);
  addresses_.clear();
  for (int host = 0; host < size(); ++host) addresses_[AddressOf(places_[host])] = host;
}

void ControlSim::AddSeed(int host, std::string_view name) {
  seeds_[host].push_back({.host = std::string(name), .bus_port = kBusPort});
}

void ControlSim::KeepHostnames(int host) {
  const std::vector<slots::NodeInfo>& nodes = picture(host).map->data().nodes;
  if (!options_.hostnames || nodes.empty()) return;
  hostnames_[host].clear();
  for (const slots::NodeInfo& node : nodes) {
    hostnames_[host].push_back({node.id, node.hostname, node.bus_port});
  }
}

void ControlSim::GiveHints(int host) {
  SetHints input{seeds_[host]};
  input.hints.insert(input.hints.end(), hostnames_[host].begin(), hostnames_[host].end());
  if (!input.hints.empty()) Step(host, input);
}

// One lookup in five fails, and the others take up to two seconds.
void ControlSim::PerformLookup(int host, const std::string& name) {
  ++lookups_;
  std::vector<std::string> ips;
  for (int other = 0; other < size(); ++other) {
    if (name == kServiceName || name == NameOf(other)) ips.push_back(IpOf(places_[other]));
  }
  Resolved resolved{name, absl::UnavailableError("no such name")};
  if (!ips.empty() && random_.Percent(80)) resolved.ips = std::move(ips);
  hosts_.After(host, absl::Seconds(2) * random_.Fraction(),
               [this, host, resolved] { Step(host, resolved); });
}

}  // namespace slotmesh::node
