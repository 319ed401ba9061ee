#include "node/cluster/control/peer_faults.h"

#include <algorithm>

#include "node/cluster/control/control_facts.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using FaultKind = PeerFault::Kind;

bool IsRefusal(FaultKind kind) {
  return kind == FaultKind::kCredentials || kind == FaultKind::kDuplicate ||
         kind == FaultKind::kRefusedAsDuplicate;
}

std::string DescribeFault(const slots::SlotMap& map, const PeerFault& fault) {
  const std::string node = DescribeNode(map, fault.node);
  switch (fault.kind) {
    case FaultKind::kLinkBroken:
      return StrCat("The link from node ", node,
                    " is broken, so its messages arrive through other members");
    case FaultKind::kRelayFails:
      return StrCat("The single port cannot reach node ", node,
                    ", so requests for its databases wait");
    case FaultKind::kCredentials:
      return StrCat("This node and node ", node,
                    " do not accept each other's cluster-secret or certificate");
    case FaultKind::kDuplicate:
      return StrCat("A second process at ", fault.address, " has the id of node ", node,
                    ", which still runs. This node refuses the second process");
    case FaultKind::kRefusedAsDuplicate:
      return StrCat("Node ", node,
                    " refuses this process, because another one with this node's id still runs. "
                    "This node's directory is probably a copy. It stays out until it is restarted");
    case FaultKind::kEarlierGeneration:
      return StrCat("Node ", node, " does not follow the recovered quorum of this node");
    case FaultKind::kLaterGeneration:
      return StrCat("Node ", node,
                    " belongs to a recovered quorum. This node does not follow it, because its "
                    "own majority has kept working");
  }
  return {};
}

}  // namespace

std::optional<PeerFault> FaultOf(const bus::PeerEvent& event) {
  using bus::PeerEvent;
  switch (event.what) {
    case PeerEvent::What::kCredentialsRefused:
      return PeerFault{event.peer, PeerFault::Kind::kCredentials};
    case PeerEvent::What::kDuplicateRefused:
      return PeerFault{event.peer, PeerFault::Kind::kDuplicate, event.detail};
    case PeerEvent::What::kRefusedAsDuplicate:
      return PeerFault{event.peer, PeerFault::Kind::kRefusedAsDuplicate};
    default:
      return std::nullopt;
  }
}

bool IsOfStranger(const bus::PeerEvent& event) {
  return event.what == bus::PeerEvent::What::kWrongNode ||
         event.what == bus::PeerEvent::What::kCredentialsRefused;
}

void PeerFaults::Note(absl::Time now, const PeerFault& fault) {
  const auto key = std::pair(fault.node, fault.kind);
  if (records_.size() >= kFaultsMax && !records_.contains(key)) return;
  Record& record = records_.try_emplace(key, Record{.first = now}).first->second;
  record.until = now + (IsRefusal(fault.kind) ? kRefusalLasts : node_timeout_);
  record.address = fault.address;
  if (now - record.first >= node_timeout_) record.lasting = true;
}

void PeerFaults::OnLinkUp(const slots::NodeId& node) {
  for (const FaultKind kind : {FaultKind::kCredentials, FaultKind::kRefusedAsDuplicate}) {
    const auto found = records_.find({node, kind});
    if (found != records_.end()) found->second.until = absl::InfinitePast();
  }
}

void PeerFaults::KeepRefusalsAsDuplicate() {
  for (auto& [key, record] : records_) {
    if (key.second == FaultKind::kRefusedAsDuplicate && record.lasting) record.permanent = true;
  }
}

bool PeerFaults::Step(absl::Time now, const slots::SlotMap& map, ControlOutput* out) {
  bool changed = false;
  for (auto it = records_.begin(); it != records_.end();) {
    Record& record = it->second;
    const bool ended = now >= record.until && !record.permanent;
    if (ended ? record.logged : record.lasting && !std::exchange(record.logged, true)) {
      changed = true;
      const std::string text =
          DescribeFault(map, {it->first.first, it->first.second, record.address});
      if (ended) {
        out->notes.push_back(StrCat("No longer true: ", text));
      } else {
        out->warnings.push_back(text);
      }
    }
    it = ended ? records_.erase(it) : std::next(it);
  }
  return changed;
}

std::vector<PeerFault> PeerFaults::Lasting() const {
  std::vector<PeerFault> faults;
  for (const auto& [key, record] : records_) {
    if (record.logged) faults.push_back({key.first, key.second, record.address});
  }
  return faults;
}

bool PeerFaults::IsRefusedAsDuplicate() const {
  return std::any_of(records_.begin(), records_.end(), [](const auto& item) {
    return item.first.second == FaultKind::kRefusedAsDuplicate;
  });
}

}  // namespace slotmesh::node
