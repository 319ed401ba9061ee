// MembershipMachine: its proposals, this node's own entry, and the health of the voters.
#include "node/cluster/control/membership_machine.h"

#include <algorithm>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::node {

MembershipMachine::MembershipMachine(const ControlOptions& options, NodeRecord record,
                                     absl::BitGenRef random, uint64_t& last_ask, ControlOutput* out)
    : boot_(options.boot),
      node_timeout_(options.node_timeout),
      protocol_(options.protocol),
      random_(random),
      last_ask_(last_ask),
      record_(std::move(record)),
      info_(options.info),
      join_(record_.id, BusAddress(info_)) {
  info_.id = record_.id;
  peers_.Add(record_.peers, out);
}

absl::Time MembershipMachine::NextDeadline() const {
  const absl::Time check = std::min({search_.NextDeadline(), voters_at_, search_at_});
  return std::min(join_.NextDeadline(), check + kCheckSlack);
}

void MembershipMachine::Announce(const slots::NodeInfo& info) {
  info_ = info;
  info_.id = record_.id;
  join_.AddressChanged(BusAddress(info_));
  SkipOwnEntryDelay();
}

MembershipOrders MembershipMachine::OnMap(const ControlFacts& facts, ControlOutput* out) {
  peers_.OnMap(facts, out);
  if (facts.map.data().nodes.empty()) return {};
  if (record_.peers == peers_.all() && record_.begun) return {};
  record_.peers = peers_.all();
  record_.begun = true;
  return {.save_record = true};
}

void MembershipMachine::Propose(ledger::Change change, Purpose purpose, MembershipOrders* orders) {
  open_.emplace(++last_proposal_, std::move(purpose));
  orders->proposals.push_back({last_proposal_, std::move(change)});
}

MembershipOrders MembershipMachine::OnDecided(const ControlFacts& facts, uint64_t id,
                                              const ledger::ApplyResult& result,
                                              ControlOutput* out) {
  const auto proposal = open_.extract(id);
  if (proposal.empty()) return {};
  const Purpose& purpose = proposal.mapped();
  if (std::holds_alternative<ForJoin>(purpose)) {
    if (id != join_proposal_) return {};
    std::vector<JoinAction> actions;
    join_.OnDecided(OwnLog(facts), facts.now, result, &actions);
    return RunJoin(facts, std::move(actions), out);
  }
  if (const auto* joiner = std::get_if<ForJoiner>(&purpose)) {
    return OnJoinerDecided(facts, *joiner, result, out);
  }
  MembershipOrders orders;
  if (const auto* cancelled = std::get_if<ForCancelledJoiner>(&purpose)) {
    // Another member may have taken the joiner in meanwhile.
    const bool joined = result.refusal == ledger::Refusal::kLogExists;
    out->answers.push_back(
        {cancelled->call, joined ? EncodeJoinAnswer(facts, {}, /*for_good=*/false)
                                 : EncodeJoinAnswer(facts, cancelled->refused, result.ok())});
  } else if (const auto* reset = std::get_if<ResetNode>(&purpose)) {
    // redis-cli sends CLUSTER FORGET just before CLUSTER RESET, so the node may already be out.
    const bool left = result.ok() || result.refusal == ledger::Refusal::kUnknownMember;
    if (left) CreateLog(facts, reset->hard, &orders, out);
    orders.decided.push_back({reset->ticket, left ? absl::OkStatus() : StatusOfOutcome(result)});
  } else {
    OnOwnEntryDecided(facts.now, result, out);
  }
  return orders;
}

void MembershipMachine::OnLedgerClosed() {
  join_ask_ = 0;
  // Only proposals for which another node or a client awaits an answer stay open.
  std::erase_if(open_, [](const auto& proposal) {
    return std::holds_alternative<ForJoin>(proposal.second) ||
           std::holds_alternative<ForOwnEntry>(proposal.second);
  });
  own_entry_open_ = false;
  SkipOwnEntryDelay();
}

MembershipOrders MembershipMachine::StepOwnEntry(const ControlFacts& facts,
                                                 const ResumeOffer& resume, ControlOutput* out) {
  MembershipOrders orders;
  const ledger::View& view = facts.view;
  const slots::NodeInfo* self = facts.map.FindNode(record_.id);
  if (self == nullptr) {
    // A view from before this node joined does not prove that the node was removed.
    const bool removed = !view.members.empty() && view.map.version.sequence >= record_.member_since;
    if (removed) Leave(facts, &orders, out);
    return orders;
  }
  if (own_entry_open_ || facts.now < own_entry_after_ || view.seal.has_value()) return orders;
  const slots::ShardInfo* shard = facts.map.ShardOf(record_.id);
  if (shard != nullptr && info_.arbiter && !std::exchange(no_arbiter_noted_, true)) {
    out->notes.push_back(
        "This node belongs to a shard, so it ignores the directive arbiter. To make it an arbiter, "
        "run slotmesh remove-node for it, then start it with a new dir.");
  }
  std::optional<ledger::Change> change;
  if (std::optional<ledger::Change> update = OwnInfoUpdate(facts, *self)) {
    change = std::move(update);
  } else if (shard == nullptr && !self->arbiter) {
    change = ledger::ShardCreated{slots::ShardId::Random(random_), {record_.id, boot_}};
  } else if (resume.waits) {
    orders.waits_for_replica = true;
  } else if (resume.entry.has_value()) {
    change = *resume.entry;
  } else if (view.libraries_version != 0) {
    carried_libraries_.clear();
  } else if (!carried_libraries_.empty()) {
    change = ledger::LibrariesChanged{.declared = carried_libraries_, .replace = true};
  }
  // This entry is last, because the ledger refuses it while a member runs an older version.
  if (!change.has_value() && info_.for_clients != self->for_clients) {
    change = ledger::PortsAnnounced{{record_.id, boot_}, info_.for_clients};
  }
  if (!change.has_value()) return orders;
  own_entry_open_ = true;
  own_entry_after_ = facts.now + kOwnEntryRetry;
  Propose(*std::move(change), ForOwnEntry{}, &orders);
  return orders;
}

// The entry that corrects this node's process, addresses or labels. Absent if `known` is current.
std::optional<ledger::Change> MembershipMachine::OwnInfoUpdate(const ControlFacts& facts,
                                                               const slots::NodeInfo& known) const {
  slots::NodeInfo info = info_;
  info.shard = known.shard;
  info.voter = known.voter;
  info.labels = known.labels;
  info.for_clients = known.for_clients;
  // A member of a shard is never an arbiter, regardless of its configuration.
  if (!known.shard.is_zero()) info.arbiter = false;
  const slots::BootId boot = facts.view.BootOf(record_.id);
  if (boot != boot_ || info != known) return ledger::MemberUpdated{info, boot_, boot};
  if (info_.labels != known.labels)
    return ledger::MemberLabelled{{record_.id, boot_}, info_.labels};
  return std::nullopt;
}

void MembershipMachine::OnOwnEntryDecided(absl::Time now, const ledger::ApplyResult& result,
                                          ControlOutput* out) {
  own_entry_open_ = false;
  const bool repeated = std::exchange(own_entry_refusal_, result.message) == result.message;
  if (result.ok()) return;
  own_entry_after_ = now + kOwnEntryRetry;
  if (repeated || result.refusal == ledger::Refusal::kUnknownOutcome) return;
  out->notes.push_back(StrCat("The ledger refused this node's own entry: ", result.message));
}

std::optional<ledger::VoterHealth> MembershipMachine::StepVoters(const ControlFacts& facts) {
  // The protocol version of the first release that spreads the votes by cluster-machine.
  constexpr uint32_t kVotesByMachineSince = 6;
  if (facts.now < voters_at_) return std::nullopt;
  voters_at_ = facts.now + node_timeout_ / 2;
  ledger::VoterHealth health{.alive = {record_.id},
                             .protocol = protocol_,
                             .fixed_voters = facts.local.fixed_voters,
                             .machines = facts.local.machines};
  for (uint32_t i = 0; i < facts.peers.size(); ++i) {
    const gossip::MemberView member = facts.peers.At(i);
    if (member.member->id == record_.id) continue;
    if (member.incarnation != 0 && member.state == gossip::State::kAlive) {
      health.alive.push_back(member.member->id);
    }
    // The leader hears every live member. It assumes the oldest protocol for one it never heard.
    const uint32_t speaks = member.heard == nullptr ? 1 : member.heard->beat.protocol;
    health.protocol = std::min(health.protocol, speaks);
    // An older leader knows only addresses. Leaders of two releases must not undo each other's
    // choice.
    if (member.heard != nullptr && speaks < kVotesByMachineSince) health.machines = {};
    if (member.heard == nullptr && member.state != gossip::State::kDead)
      health.awaits_member = true;
  }
  reported_alive_ = health.alive;
  std::sort(reported_alive_.begin(), reported_alive_.end());
  return health;
}

// The leader reports a newly heard member at once, because the ledger may need it as a voter.
void MembershipMachine::OnHeard(const ControlFacts& facts, const slots::NodeId& node) {
  if (facts.leadership.leader == record_.id && facts.map.FindNode(node) != nullptr &&
      !std::binary_search(reported_alive_.begin(), reported_alive_.end(), node)) {
    voters_at_ = absl::InfinitePast();
  }
}

}  // namespace slotmesh::node
