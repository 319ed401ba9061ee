// ControlSim: copies of a host's folder, and the refusals with which the bus meets them.
#include <algorithm>
#include <utility>

#include "node/cluster/control/incumbents.h"
#include "node/cluster/control/testing/control_sim.h"

namespace slotmesh::node {
namespace {

// The first protocol version whose nodes refuse a duplicate's streams.
constexpr uint32_t kRefusesDuplicatesSince = 4;

}  // namespace

std::array<sim::SimDisk*, 3> ControlSim::DisksOf(int host) {
  return {ledger_disks_[host].get(), file_disks_[host].get(), library_disks_[host].get()};
}

ControlSim::Folder ControlSim::CopyFolder(int host) {
  Folder folder{.stored_view = stored_views_[host]};
  for (sim::SimDisk* disk : DisksOf(host)) {
    std::map<std::string, std::string>& files = folder.disks.emplace_back();
    for (const std::string& name : disk->List()) files[name] = disk->Read(name).value_or("");
  }
  return folder;
}

void ControlSim::PutFolder(int host, const Folder& folder) {
  stored_views_[host] = folder.stored_view;
  auto files = folder.disks.begin();
  for (sim::SimDisk* disk : DisksOf(host)) {
    disk->Wipe();
    absl::Status status;
    for (const auto& [name, bytes] : *files++) {
      status.Update(disk->Append(name, bytes));
      status.Update(disk->Fsync(name));
    }
    status.Update(disk->SyncDir());
    if (!status.ok()) Finding(host, status.ToString());
  }
}

void ControlSim::SetWrongSecret(int host, bool wrong) {
  if (wrong) {
    wrong_secrets_.insert(host);
  } else {
    wrong_secrets_.erase(host);
  }
}

// The host of a node is that of its oldest running process.
void ControlSim::ForgetId(int host) {
  const slots::NodeId& id = processes_[host]->id;
  if (HostOf(id) != host) return;
  ids_.erase(id);
  for (int other = 0; other < size(); ++other) {
    const Process* const process = processes_[other].get();
    if (other != host && process != nullptr && process->id == id) ids_[id] = other;
  }
}

std::optional<PeerFault::Kind> ControlSim::RefusalOf(int from, int to, const slots::NodeId& node) {
  if (wrong_secrets_.contains(from) != wrong_secrets_.contains(to)) {
    return PeerFault::Kind::kCredentials;
  }
  const Process& process = *processes_[to];
  const auto linked = process.linked.find(node);
  if (linked == process.linked.end() || linked->second == from) return std::nullopt;
  const auto heard = process.heard.find(linked->second);
  const bool is_taken = ProtocolOf(to) >= kRefusesDuplicatesSince && heard != process.heard.end() &&
                        scheduler_.now() - heard->second < IncumbencyOf(options_.node_timeout);
  return is_taken ? std::optional(PeerFault::Kind::kRefusedAsDuplicate) : std::nullopt;
}

void ControlSim::Refuse(int from, int to, const slots::NodeId& node, PeerFault::Kind kind) {
  Transmit(to, from, PeerRefused{{processes_[to]->id, kind}});
  const bool duplicate = kind == PeerFault::Kind::kRefusedAsDuplicate;
  Step(to, PeerRefused{duplicate ? PeerFault{node, PeerFault::Kind::kDuplicate, AddressOf(from)}
                                 : PeerFault{node, kind}});
}

bool ControlSim::HasFault(int host, PeerFault::Kind kind, int other) {
  const std::vector<PeerFault>& faults = picture(host).faults;
  return std::any_of(faults.begin(), faults.end(), [&](const PeerFault& fault) {
    return fault.kind == kind && fault.node == IdOf(other);
  });
}

}  // namespace slotmesh::node
