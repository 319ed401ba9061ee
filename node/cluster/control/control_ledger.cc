// ControlNode: drives the ledger, routes the outcomes of proposals, and performs MembershipOrders.
#include <algorithm>
#include <utility>

#include "gossip/members.h"
#include "node/cluster/control/control_node.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

std::shared_ptr<const gossip::Members> MembersOf(const slots::SlotMap& map) {
  std::vector<gossip::Member> members;
  members.reserve(map.data().nodes.size());
  for (const slots::NodeInfo& node : map.data().nodes) {
    const slots::ShardInfo* shard = map.ShardOf(node.id);
    const bool primary = shard != nullptr && shard->primary == node.id;
    members.push_back({node.id, node.shard, primary ? shard->primary_boot : 0, node.voter});
  }
  return gossip::Members::Make(std::move(members));
}

ledger::LedgerOptions LedgerOptionsOf(const ControlOptions& control,
                                      const MembershipMachine& membership, absl::Time now) {
  const NodeRecord& record = membership.record();
  ledger::LedgerOptions options;
  options.self = record.id;
  options.boot = control.boot;
  options.node_timeout = control.node_timeout;
  options.info = membership.info();
  options.protocol = control.protocol;
  options.created = absl::FromUnixMicros(
      absl::ToUnixMicros(std::max(now, membership.created_after() + absl::Microseconds(1))));
  options.mode = record.founder ? ledger::Mode::kCreate : ledger::Mode::kFollow;
  for (const KnownPeer& peer : record.peers) options.seeds.push_back(peer.node);
  return options;
}

bool IsDecision(const ledger::ProposalAnswer& answer) {
  return answer.result.refusal != ledger::Refusal::kUnknownOutcome;
}

// The outcome of a proposal that Ledger::Propose has rejected with `status`.
ledger::ApplyResult ResultOfRejection(const absl::Status& status, bool from_caller) {
  ledger::ApplyResult refused;
  refused.refusal = !absl::IsResourceExhausted(status) ? ledger::Refusal::kInvalid
                    : from_caller                      ? ledger::Refusal::kTooMany
                                                       : ledger::Refusal::kUnknownOutcome;
  refused.message = std::string(ToStd(status.message()));
  return refused;
}

}  // namespace

absl::Status ControlNode::OpenLog(ControlOutput* out) {
  auto opened = ledger_files_.Open(LedgerOptionsOf(options_, membership_, now_),
                                   membership_.record().log, now_, random_, &out->notes);
  if (opened.ok()) ledger_ = *std::move(opened);
  out->log = membership_.record().log;
  return opened.status();
}

// Replaces the ledger with one that starts from `stored`.
absl::Status ControlNode::Reopen(absl::StatusOr<ledger::ServerRecord> stored, ControlOutput* out) {
  if (!stored.ok()) return stored.status();
  membership_.OnLedgerClosed();
  // This node will never learn the outcomes of its proposals to the old ledger.
  const ledger::ApplyResult unknown{.refusal = ledger::Refusal::kUnknownOutcome};
  for (const auto& [ticket, waiting] : std::exchange(waiting_, {})) {
    const absl::Status settled = Settle(waiting, unknown, out);
    if (!settled.ok()) return settled;
  }
  news_.clear();
  ledger::LedgerOptions options = LedgerOptionsOf(options_, membership_, now_);
  options.tickets_used = ledger_->last_ticket();
  earlier_elections_ += ledger_->elections_started();
  auto next = ledger::Ledger::Create(options, *std::move(stored), now_, random_);
  if (!next.ok()) return next.status();
  ledger_ = *std::move(next);
  out->log = ledger_->log();
  UpdateOwnBeat(out);
  if (absl::Status status = TakeMap(out); !status.ok()) return status;
  return StepLedger(ledger::TickInput{}, out);
}

absl::Status ControlNode::StepLedger(const ledger::LedgerInput& input, ControlOutput* out) {
  ledger::LedgerOutput done;
  ledger_->Step(now_, input, &done);
  return Perform(&done, out);
}

absl::Status ControlNode::Propose(const ledger::Change& change, Waiting waiting,
                                  ControlOutput* out) {
  ledger::LedgerOutput done;
  const absl::StatusOr<uint64_t> ticket = ledger_->Propose(now_, change, &done);
  if (ticket.ok()) {
    waiting_.emplace(*ticket, waiting);
  } else {
    const ledger::ApplyResult refused =
        ResultOfRejection(ticket.status(), std::holds_alternative<ForCaller>(waiting));
    const absl::Status settled = Settle(waiting, refused, out);
    if (!settled.ok()) return settled;
  }
  return Perform(&done, out);
}

absl::Status ControlNode::Perform(ledger::LedgerOutput* done, ControlOutput* out) {
  const absl::Status stored = ledger_files_.Store(*ledger_, now_, done);
  if (!stored.ok()) return stored;
  for (ledger::LedgerSend& send : done->sends) {
    SendFrame(send.to, bus::FrameKind::kLedger, std::move(send.bytes), out);
  }
  if (done->map != nullptr) {
    const absl::Status taken = TakeMap(out);
    if (!taken.ok()) return taken;
  }
  if (done->leadership.has_value()) {
    publisher_.MarkChanged();
    UpdateOwnBeat(out);
  }
  if (done->answers.empty()) return absl::OkStatus();
  if (std::any_of(done->answers.begin(), done->answers.end(), IsDecision)) {
    if (stored_map_.map() != nullptr) publisher_.MarkChanged();
    stored_map_.StopWaiting();
  }
  // Whoever is told of an outcome finds it in the picture.
  Publish(out);
  const slots::LogId log = ledger_->log();
  for (const ledger::ProposalAnswer& answer : std::exchange(done->answers, {})) {
    if (ledger_->log() != log) break;  // Tickets of the new log are other ones.
    const auto waiting = waiting_.extract(answer.ticket);
    if (waiting.empty()) continue;
    const absl::Status settled = Settle(waiting.mapped(), answer.result, out);
    if (!settled.ok()) return settled;
  }
  return absl::OkStatus();
}

absl::Status ControlNode::Perform(const MembershipOrders& orders, ControlOutput* out) {
  if (orders.new_identity) {
    out->self = self();
    OpenGossip();
    router_.OnNewIdentity();
  }
  absl::Status status;
  if (orders.save_record) ledger_files_.MarkRecordChanged();
  if (orders.log != MembershipOrders::Log::kKeep) {
    const NodeRecord& record = membership_.record();
    if (record.founder) gate_.BeginFounding();
    if (orders.log == MembershipOrders::Log::kSwitch) {
      libraries_->OnLogSwitched();
      config_.OnLogSwitched();
      // If the node was waiting, the engine must not get the old log's map now.
      if (stored_map_.map() != nullptr) publisher_.ClearMap();
      stored_map_.StopWaiting();
    }
    status = Reopen(ledger_files_.BeginLog(record, ledger::Ledger::NewServerId(random_)), out);
    if (!status.ok()) return status;
  }
  for (const MembershipOrders::Proposal& proposal : orders.proposals) {
    status = Propose(proposal.change, ForMembership{proposal.id}, out);
    if (!status.ok()) return status;
  }
  out->decided.insert(out->decided.end(), orders.decided.begin(), orders.decided.end());
  if (orders.waits_for_replica) failover_.NoteWaitForSet(now_, out);
  return absl::OkStatus();
}

absl::Status ControlNode::Settle(const Waiting& waiting, const ledger::ApplyResult& result,
                                 ControlOutput* out) {
  if (const auto* membership = std::get_if<ForMembership>(&waiting)) {
    return Perform(membership_.OnDecided(Facts(), membership->id, result, out), out);
  }
  if (const auto* failover = std::get_if<ForFailover>(&waiting)) {
    failover_.OnDecided(failover->shard, result, out);
  } else if (const auto* caller = std::get_if<ForCaller>(&waiting)) {
    out->decided.push_back({caller->ticket, StatusOfOutcome(result)});
    lease_.OnDecided(caller->ticket);
  }
  return absl::OkStatus();
}

absl::Status ControlNode::TakeMap(ControlOutput* out) {
  const std::shared_ptr<const slots::SlotMap> map = ledger_->map();
  const slots::SlotMap* const previous = publisher_.map().get();
  if (map.get() == previous) return absl::OkStatus();
  // After a switch of logs, the picture keeps the old map until the new log's first map arrives.
  if (map->version().log.is_zero() && previous != nullptr) return absl::OkStatus();
  const bool announce = previous == nullptr || !ledger_->IsDeliveredSince(previous->version());
  publisher_.SetMap(map, ledger_->SharedView());
  failover_.OnMap(map);
  stored_map_.OnView(publisher_.view(), out);
  if (absl::Status followed = config_.Follow(ConfigOwn(), out); !followed.ok()) return followed;
  // A restarted voter passes through old maps, whose members and addresses are obsolete.
  const bool obsolete = stored_map_.IsObsolete(map->version());
  const MembershipOrders orders = obsolete ? MembershipOrders() : membership_.OnMap(Facts(), out);
  // The offset is updated first, so that no beat pairs the new map with an offset of the old role.
  UpdateOwnBeat(out);
  StepGossip(gossip::MapChange{map->version(), map->digest(), MembersOf(*map), announce}, out);
  if (absl::Status saved = Perform(orders, out); !saved.ok()) return saved;
  Publish(out);
  return absl::OkStatus();
}

}  // namespace slotmesh::node
