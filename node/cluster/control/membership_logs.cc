// MembershipMachine: how this node joins another log, leaves its log, or creates a new one.
#include <algorithm>
#include <utility>

#include "absl/random/distributions.h"
#include "node/cluster/control/membership_machine.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

Join::Own MembershipMachine::OwnLog(const ControlFacts& facts) const {
  return {.view = &facts.view,
          .log = facts.log,
          .has_keys = facts.local.has_keys,
          .has_unowned_keys = facts.local.has_unowned_keys,
          .busy = facts.proposals_open,
          .begins = !carried_libraries_.empty() || facts.view.members.empty(),
          .settled = facts.leadership.settled,
          .ended = &record_.ended,
          .member_since = record_.member_since,
          .keeps_generation = facts.keeps_generation};
}

void MembershipMachine::Meet(absl::Time now, const std::string& address, ControlOutput* out) {
  ++meets_sent_;
  const absl::Status accepted = join_.Meet(address, /*only_follow=*/false, now);
  if (!accepted.ok()) out->notes.emplace_back(ToStd(accepted.message()));
}

MembershipOrders MembershipMachine::StepJoin(const ControlFacts& facts, ControlOutput* out) {
  std::vector<JoinAction> actions;
  join_.Step(OwnLog(facts), facts.now, &actions);
  return RunJoin(facts, std::move(actions), out);
}

MembershipOrders MembershipMachine::OnAnswered(const ControlFacts& facts, const Answered& answer,
                                               ControlOutput* out) {
  if (const auto address = search_.OnAnswered(facts, BusAddress(info_), answer, out)) {
    // If join_ has no room for this target, the next round of the search offers it again.
    join_.Meet(*address, /*only_follow=*/true, facts.now).IgnoreError();
  }
  if (answer.ask != join_ask_ || join_ask_ == 0) return {};
  join_ask_ = 0;
  std::vector<JoinAction> actions;
  join_.OnAnswer(OwnLog(facts), facts.now, answer.answer, &actions);
  return RunJoin(facts, std::move(actions), out);
}

// Join ends its actions with at most one proposal or switch of logs, so `facts` holds for all.
MembershipOrders MembershipMachine::RunJoin(const ControlFacts& facts,
                                            std::vector<JoinAction> actions, ControlOutput* out) {
  MembershipOrders orders;
  for (JoinAction& action : actions) {
    if (auto* ask = std::get_if<AskAction>(&action)) {
      join_ask_ = ++last_ask_;
      out->asks.push_back({join_ask_, ask->address, ask->method, std::move(ask->payload)});
    } else if (auto* propose = std::get_if<ProposeAction>(&action)) {
      Propose(std::move(propose->change), ForJoin{}, &orders);
      join_proposal_ = last_proposal_;
    } else if (const auto* follow = std::get_if<FollowAction>(&action)) {
      Follow(*follow, &orders, out);
    } else if (const auto* found = std::get_if<FoundAction>(&action)) {
      peers_.OnFound(facts, found->peer, out);
    } else if (const auto* note = std::get_if<NoteAction>(&action)) {
      (note->warning ? out->warnings : out->notes).push_back(note->line);
    } else if (const auto* renew = std::get_if<RenewAction>(&action)) {
      created_after_ = renew->than;
      CreateLog(facts, /*hard=*/false, &orders, out);
      for (const ledger::LibraryRecord& library : facts.view.libraries) {
        carried_libraries_.push_back(library.declared);
      }
    } else if (std::holds_alternative<LeaveAction>(action)) {
      Leave(facts, &orders, out);
    }
  }
  return orders;
}

// Switches to the log that has taken this node's log in.
void MembershipMachine::Follow(const FollowAction& follow, MembershipOrders* orders,
                               ControlOutput* out) {
  std::vector<KnownPeer> peers = follow.peers;
  std::erase_if(peers, [&](const KnownPeer& peer) { return peer.node == record_.id; });
  // This node notifies the old log's members. The new log's voters notify any that miss it.
  for (const KnownPeer& peer : peers_.all()) {
    if (peers.empty()) break;
    const MeetRequest request{peers.front().address, peer.node, /*only_follow=*/true};
    out->asks.push_back({++last_ask_, peer.address, std::string(kAskMeet), Encode(request)});
  }
  record_.log = follow.log;
  record_.founder = false;
  record_.begun = false;
  record_.member_since = follow.sequence;
  record_.peers = peers;
  peers_.Add(peers, out);
  out->notes.push_back(StrCat("This node has joined the cluster of log ", follow.log.ToHex()));
  SwitchLog(orders);
}

MembershipOrders MembershipMachine::Reset(const ControlFacts& facts, const ResetNode& reset,
                                          ControlOutput* out) {
  MembershipOrders orders;
  const ledger::View& view = facts.view;
  const slots::BootId boot = view.BootOf(record_.id);
  // A hard reset needs no majority. The old cluster then treats the old id as dead.
  // A sealed log commits nothing either, and stays sealed if the log that it joins is lost.
  const bool frozen = (!facts.has_majority && !view.members.empty()) ||
                      (view.seal.has_value() && facts.map.assigned_slots() == 0);
  const bool forced = reset.hard && (facts.stranded || frozen);
  if (!forced && view.members.size() > 1 && boot != 0) {
    Propose(ledger::MemberLeft{{record_.id, boot}, /*forget=*/false}, reset, &orders);
    return orders;
  }
  // A log that this node has just created, for example after CLUSTER FORGET, has no other member.
  const bool fresh = view.members.empty() && record_.founder && !record_.begun;
  const bool sealed = view.seal.has_value() && !reset.hard;
  if (!forced && !fresh && (view.members.empty() || sealed || !facts.leadership.settled)) {
    orders.decided.push_back(
        {reset.ticket,
         absl::AbortedError(
             "This node's cluster is just forming or joining another one: try again")});
    return orders;
  }
  if (reset.hard || !fresh) CreateLog(facts, reset.hard, &orders, out);
  orders.decided.push_back({reset.ticket, absl::OkStatus()});
  return orders;
}

// The cluster has removed this node. If an open CLUSTER RESET caused that, the reset succeeds.
void MembershipMachine::Leave(const ControlFacts& facts, MembershipOrders* orders,
                              ControlOutput* out) {
  const auto is_reset = [](const auto& proposal) {
    return std::holds_alternative<ResetNode>(proposal.second);
  };
  const auto first = std::find_if(open_.begin(), open_.end(), is_reset);
  if (first == open_.end()) {
    out->notes.push_back(
        "This node has been taken out of its cluster and goes on as a cluster of its own");
    join_.ForgetTargets();
    return CreateLog(facts, /*hard=*/false, orders, out);
  }
  const ResetNode reset = std::get<ResetNode>(first->second);
  std::erase_if(open_, is_reset);
  CreateLog(facts, reset.hard, orders, out);
  orders->decided.push_back({reset.ticket, absl::OkStatus()});
}

// Switches to a new log whose only member is this node. With `hard` the node takes a new id.
void MembershipMachine::CreateLog(const ControlFacts& facts, bool hard, MembershipOrders* orders,
                                  ControlOutput* out) {
  const ledger::View& view = facts.view;
  // Only a settled leader can be sure that its view shows all members.
  const bool alone =
      view.members.size() == 1 && view.BootOf(record_.id) != 0 && facts.leadership.settled;
  if (alone) {
    // The old log ends here, together with all logs that it had taken in.
    std::vector<slots::LogId>& ended = record_.ended;
    ended.insert(ended.end(), view.joined.begin(), view.joined.end());
    ended.push_back(record_.log);
    if (ended.size() > kEndedLogsMax) ended.erase(ended.begin(), ended.end() - kEndedLogsMax);
  }
  peers_.Clear(out);
  record_.log = slots::LogId::Random(random_);
  record_.founder = true;
  record_.begun = false;
  record_.member_since = 0;
  record_.peers.clear();
  if (hard) {
    record_.id = info_.id = slots::NodeId::Random(random_);
    orders->new_identity = true;
    out->notes.push_back(StrCat("Node hard reset, now I'm ", record_.id.ToHex()));
  }
  SwitchLog(orders);
}

// record_ already names the new log. The caller saves it before it discards the old log, so a node
// that crashes in between completes the switch when it restarts.
void MembershipMachine::SwitchLog(MembershipOrders* orders) {
  join_.LogChanged(record_.id);
  carried_libraries_.clear();
  orders->save_record = true;
  orders->log = MembershipOrders::Log::kSwitch;
}

// The node discards its log and its vote, and follows the new generation. Its picture shows the old
// map until the new one arrives.
MembershipOrders MembershipMachine::OnGenerationAbandoned(ControlOutput* out) {
  record_.founder = false;  // The node must not create a log with the same id again.
  out->notes.push_back(
      "The cluster goes on without the majority that this node's ledger was of: it begins as a new "
      "voter");
  return {.save_record = true, .log = MembershipOrders::Log::kRefetch};
}

MembershipOrders MembershipMachine::OnRolledBack(ControlOutput* out) {
  record_.founder = false;  // The node must not create a log with the same id again.
  out->warnings.push_back(
      "This node's ledger lacks entries that it had acknowledged, so its directory is an older "
      "copy. The node discards the ledger and rejoins as a new voter");
  return {.save_record = true, .log = MembershipOrders::Log::kRefetch};
}

// A voter sends its address to the direct peers that it has never heard. A node without a majority
// asks a random peer which log that peer follows.
void MembershipMachine::StepSearch(const ControlFacts& facts, ControlOutput* out) {
  search_.Step(facts, out);
  if (facts.now < search_at_) return;
  search_at_ =
      facts.now + kSearchInterval * search_.Slowdown() * absl::Uniform<double>(random_, 0.8, 1.2);
  std::vector<const slots::NodeInfo*> unheard;
  const slots::NodeInfo* own = facts.map.FindNode(record_.id);
  for (uint32_t i = 0; own != nullptr && own->voter && i < facts.peers.size(); ++i) {
    const gossip::MemberView member = facts.peers.At(i);
    if (member.member->id == record_.id || !member.direct || member.incarnation != 0) continue;
    const slots::NodeInfo* node = facts.map.FindNode(member.member->id);
    if (node != nullptr) unheard.push_back(node);
  }
  std::shuffle(unheard.begin(), unheard.end(), random_);
  if (unheard.size() > kNotifiedPerSearchMax) unheard.resize(kNotifiedPerSearchMax);
  for (const slots::NodeInfo* node : unheard) {
    const MeetRequest request{BusAddress(info_), node->id, /*only_follow=*/true};
    out->asks.push_back({++last_ask_, BusAddress(*node), std::string(kAskMeet), Encode(request)});
  }
  const std::vector<KnownPeer>& peers = peers_.all();
  if (facts.has_majority || peers.empty()) return;
  const KnownPeer& peer = peers[absl::Uniform<size_t>(random_, 0, peers.size())];
  // If join_ has no room for this target, its other targets serve the same purpose.
  join_.Meet(peer.address, /*only_follow=*/true, facts.now).IgnoreError();
}

}  // namespace slotmesh::node
