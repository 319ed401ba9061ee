// ControlNode: a restart without a majority (stored_map.h), and the recovery of a lost quorum
// (recovery_machine.h).
#include "node/cluster/control/control_node.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

void ControlNode::RestoreStoredMap(bool ledger_was_empty, ControlOutput* out) {
  const StoredMap::Files files{.view = files_.stored_view,
                               .log = ledger_->log(),
                               .log_has_begun = membership_.record().begun,
                               .ledger_has_entries = ledger_->has_log(),
                               .ledger_was_empty = ledger_was_empty};
  stored_map_.Restore(
      files, [this](const auto& view) { return ledger_->NewestView(view); }, out);
}

absl::Status ControlNode::StepStoredMap(ControlOutput* out) {
  if (stored_map_.links_are_stale()) UpdateLinks(out);
  if (!stored_map_.Step(now_, out)) return absl::OkStatus();
  publisher_.MarkChanged();
  // Members with a view reply. Members without one are waiting too, and send their own pings.
  ledger::LedgerOutput pings;
  for (const auto& [node, since] : router_.linked_since()) ledger_->Ping(node, &pings);
  return Perform(&pings, out);
}

void ControlNode::UpdateLinks(ControlOutput* out) {
  membership_.OnLinksWanted(stored_map_.WidenLinks(gossip_links_), out);
}

const ledger::View& ControlNode::NewestCommitted() const {
  return stored_map_.NewestCommitted(ledger_->log(), ledger_->view());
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
  const bool mixed = now_ - router_.older_member_heard() < 2 * options_.node_timeout;
  const ledger::Recovery recovery =
      ledger_->Recover(stored_map_.committed(), mixed ? 0 : options_.protocol, random_);
  gate_.BeginFounding();
  absl::Status status = Reopen(ledger_files_.Recover(ledger_->log(), recovery), out);
  if (!status.ok()) return status;
  out->notes.push_back(StrCat("Recovered the quorum. This node is the only voter of generation ",
                              map().version().generation, " of the ledger"));
  recovery_.Finish(absl::OkStatus(), out);
  return absl::OkStatus();
}

}  // namespace slotmesh::node
