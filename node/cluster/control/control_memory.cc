// ControlNode: the remembered map (stored_map.h) and the recovery of a lost quorum
// (recovery_machine.h).
#include <algorithm>
#include <utility>

#include "node/cluster/control/control_node.h"
#include "slots/strings.h"

namespace slotmesh::node {

void ControlNode::OpenMemory(bool ledger_was_empty, ControlOutput* out) {
  StoredMap::Found found{.stored = files_.stored_view};
  if (found.stored != nullptr && found.stored->map.version.log != ledger_->log()) {
    found.stored = nullptr;
  }
  found.newest = ledger_->NewestView(found.stored);
  // An earlier start may have created the folder again. A voter's log is never empty.
  const std::vector<slots::NodeId>& voters = found.newest->voters;
  const bool voted = std::binary_search(voters.begin(), voters.end(), self());
  found.ledger_missing =
      membership_.record().begun && !ledger_->has_log() && (ledger_was_empty || voted);
  stored_map_.Restore(std::move(found), out);
}

absl::Status ControlNode::StepMemory(ControlOutput* out) {
  if (links_widened_ != (stored_map_.map() != nullptr)) KeepLinks(out);
  if (!stored_map_.Step(now_, out)) return absl::OkStatus();
  picture_dirty_ = true;
  // Members with a view reply. Members without one are waiting too, and send their own pings.
  ledger::LedgerOutput pings;
  for (const auto& [node, since] : linked_since_) ledger_->Ping(node, &pings);
  return Perform(&pings, out);
}

// The node switches logs. If it was waiting, the engine must not get the old log's map now.
void ControlNode::ForgetCluster() {
  if (stored_map_.map() != nullptr) {
    known_map_ = no_map_;
    known_view_ = no_view_;
  }
  stored_map_.StopWaiting();
}

// Gossip chooses links from the ledger's view, which is empty or old while the node waits.
void ControlNode::KeepLinks(ControlOutput* out) {
  links_widened_ = stored_map_.map() != nullptr;
  std::vector<slots::NodeId> nodes = gossip_links_;
  if (links_widened_) {
    for (const slots::NodeInfo& node : stored_map_.map()->data().nodes) nodes.push_back(node.id);
    std::sort(nodes.begin(), nodes.end());
  }
  membership_.OnLinksWanted(std::move(nodes), out);
}

// The engine gets no map while the node waits. The ledger's view may be as old as its snapshot.
void ControlNode::ShowMemory(ClusterPicture* picture) const {
  picture->ledger_missing = stored_map_.ledger_missing();
  picture->remembered = stored_map_.map();
  if (picture->remembered == nullptr) return;
  picture->map = no_map_;
  picture->decided = no_view_;
  picture->has_majority = false;
  picture->data_missing = false;
  const std::vector<PeerHealth> gossiped = std::exchange(picture->peers, {});
  auto known = gossiped.begin();
  for (const slots::NodeInfo& node : picture->remembered->data().nodes) {
    if (node.id == self()) continue;
    while (known != gossiped.end() && known->node < node.id) ++known;
    PeerHealth& peer = picture->peers.emplace_back();
    if (known != gossiped.end() && known->node == node.id) peer = *known;
    peer.node = node.id;
    peer.state = stored_map_.Hears(now_, node.id) ? gossip::State::kAlive : gossip::State::kSuspect;
    const auto since = linked_since_.find(node.id);
    peer.connected = since != linked_since_.end();
    if (peer.connected) peer.connected_since_ms = absl::ToUnixMillis(since->second);
    const absl::Time heard = stored_map_.LastHeard(node.id);
    if (heard != absl::InfinitePast()) peer.pong_received_ms = absl::ToUnixMillis(heard);
  }
}

const ledger::View& ControlNode::NewestCommitted() const {
  const ledger::View* const stored = stored_map_.committed().get();
  const bool usable = stored != nullptr && stored->map.version.log == ledger_->log();
  return usable ? *stored : ledger_->view();
}

void ControlNode::StepGuard() {
  const slots::MapVersion& version = NewestCommitted().map.version;
  guard_.Step(now_, {version.generation, version.sequence, has_majority(), LedgerWorks()});
}

// A non-voter's has_majority is no evidence, because the voters may have lost their logs.
bool ControlNode::LedgerWorks() const {
  return ledger_->AdmitsWrites(now_) || ledger_->HearsLeader(now_) ||
         (ledger_->is_voter() && has_majority());
}

RecoveryMachine::Own ControlNode::RecoveryOwn() const {
  const auto standing = [this] {
    return StandingAnswer{.standing = ledger_->StandingWith(stored_map_.committed()),
                          .saw_majority = LedgerWorks()};
  };
  const auto hears = [this](const slots::NodeId& node) {
    return stored_map_.Hears(now_, node) || reports_.LastHeard(node) > now_ - options_.node_timeout;
  };
  return {Facts(), standing, [this] { return membership_.peers(); }, hears};
}

absl::Status ControlNode::On(const RecoverQuorum& input, ControlOutput* out) {
  recovery_.Request(now_, input, out);
  guard_.OnSurveyed(now_);
  return absl::OkStatus();
}

absl::Status ControlNode::StepRecovery(ControlOutput* out) {
  if (now_ < recovery_.NextDeadline() || !recovery_.Step(RecoveryOwn(), out)) {
    return absl::OkStatus();
  }
  const bool mixed = now_ - older_member_heard_ < 2 * options_.node_timeout;
  const ledger::Recovery recovery =
      ledger_->Recover(stored_map_.committed(), mixed ? 0 : options_.protocol, random_);
  absl::Status status = files_.storage.Replace(recovery.server, recovery.persist);
  if (status.ok()) status = Reopen(out);
  if (!status.ok()) return status;
  out->notes.push_back(StrCat("Recovered the quorum. This node is the only voter of generation ",
                              map().version().generation, " of the ledger"));
  recovery_.Finish(absl::OkStatus(), out);
  return absl::OkStatus();
}

}  // namespace slotmesh::node
