// MembershipMachine: its answers to the hello, meet and join requests of other nodes (questions.h).
#include <algorithm>
#include <utility>

#include "node/cluster/control/membership_machine.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/ledger/protocol_in_use.h"

namespace slotmesh::node {

MembershipOrders MembershipMachine::OnRpcRequest(const ControlFacts& facts,
                                                 const RpcRequest& request, ControlOutput* out) {
  if (request.method == kAskJoin) return AnswerJoin(facts, request, out);
  out->answers.push_back({request.call, request.method == kAskHello
                                            ? AnswerHello(facts, request.payload)
                                            : AnswerMeet(facts.now, request.payload)});
  return {};
}

absl::StatusOr<std::string> MembershipMachine::AnswerHello(const ControlFacts& facts,
                                                           const std::string& payload) {
  ASSIGN_OR_RETURN(const HelloRequest request, DecodeHelloRequest(payload));
  // A caller of the same log only checks this node's address, so it needs no map.
  if (request.log != facts.log) {
    if (facts.map.version().log.is_zero()) {
      return absl::UnavailableError("this node knows nothing of its cluster yet");
    }
    ++meets_received_;
  }
  const ledger::View& view = facts.view;
  Hello hello;
  hello.node = record_.id;
  hello.log = facts.log;
  hello.created = view.created;
  hello.sequence = view.map.version.sequence;
  hello.member = view.BootOf(request.node) != 0;
  hello.joined = view.HasJoined(request.log);
  hello.takes_seal = request.sealed_into == hello.log || view.HasJoined(request.sealed_into) ||
                     HasEnded(request.sealed_into);
  hello.ended = HasEnded(request.log);
  hello.decides = facts.has_majority && !facts.local.has_unowned_keys;
  hello.bare = IsBare(facts);
  hello.has_keys = facts.local.has_keys;
  hello.peers = NamedPeers(facts);
  return Encode(hello);
}

absl::StatusOr<std::string> MembershipMachine::AnswerMeet(absl::Time now,
                                                          const std::string& payload) {
  ASSIGN_OR_RETURN(const MeetRequest request, DecodeMeetRequest(payload));
  if (!request.wanted.is_zero() && request.wanted != record_.id) {
    return absl::FailedPreconditionError("another node is meant");
  }
  if (request.only_follow) {
    search_.Verify(request.address);
  } else {
    ++meets_received_;
  }
  absl::Status accepted = join_.Meet(request.address, request.only_follow, now);
  if (!accepted.ok()) return accepted;
  return std::string();
}

MembershipOrders MembershipMachine::AnswerJoin(const ControlFacts& facts, const RpcRequest& asked,
                                               ControlOutput* out) {
  const auto answer = [&](absl::StatusOr<std::string> text) {
    out->answers.push_back({asked.call, std::move(text)});
    return MembershipOrders();
  };
  const absl::StatusOr<JoinRequest> request = DecodeJoinRequest(asked.payload);
  if (!request.ok()) return answer(request.status());
  const absl::StatusOr<ledger::Entry> entry = ledger::DecodeEntry(request->entry);
  const auto* join = entry.ok() ? std::get_if<ledger::LogJoined>(&entry->change) : nullptr;
  if (join == nullptr) return answer(absl::InvalidArgumentError("join: not a log that joins"));
  if (HasEnded(join->log)) {
    return answer(Encode(JoinAnswer{.refusal = ledger::Refusal::kCancelled, .ended = true}));
  }
  if (HasEnded(request->into)) {
    const ledger::ApplyResult refused{ledger::Refusal::kCancelled,
                                      StrCat("log ", request->into.ToHex(), " has ended")};
    return answer(EncodeJoinAnswer(facts, refused, /*for_good=*/true));
  }
  // The refusal is not final, because the requested log may still take the joiner in elsewhere.
  if (request->into != facts.log && !facts.view.HasJoined(request->into)) {
    const ledger::ApplyResult refused{ledger::Refusal::kUnknownOutcome,
                                      "this node is of another log"};
    return answer(EncodeJoinAnswer(facts, refused, /*for_good=*/false));
  }
  const ForJoiner joiner{asked.call, {join->log, join->sealed_at}};
  // An older node could not read the ledger, yet it would count as a member and might get a vote.
  if (asked.protocol < ledger::ProtocolInUse(facts.view) && !facts.view.HasJoined(join->log)) {
    const ledger::ApplyResult refused{
        ledger::Refusal::kInvalid,
        "the cluster's ledger needs a newer version of slotmesh, because of whole databases, ports "
        "announced for clients, a recovery, or shared users and settings. Upgrade the joining node "
        "first"};
    return OnJoinerDecided(facts, joiner, refused, out);
  }
  MembershipOrders orders;
  Propose(*join, joiner, &orders);
  return orders;
}

MembershipOrders MembershipMachine::OnJoinerDecided(const ControlFacts& facts,
                                                    const ForJoiner& joiner,
                                                    const ledger::ApplyResult& result,
                                                    ControlOutput* out) {
  const bool may_retry = result.refusal == ledger::Refusal::kUnknownOutcome ||
                         result.refusal == ledger::Refusal::kSealed ||
                         result.refusal == ledger::Refusal::kNoLog ||
                         result.refusal == ledger::Refusal::kTooOld;
  MembershipOrders orders;
  if (result.ok() || may_retry) {
    out->answers.push_back({joiner.call, EncodeJoinAnswer(facts, result, /*for_good=*/false)});
  } else {
    Propose(ledger::JoinCancelled{joiner.join}, ForCancelledJoiner{joiner.call, result}, &orders);
  }
  return orders;
}

std::string MembershipMachine::EncodeJoinAnswer(const ControlFacts& facts,
                                                const ledger::ApplyResult& result,
                                                bool for_good) const {
  JoinAnswer answer;
  answer.refusal = result.refusal;
  answer.for_good = for_good;
  answer.message = result.message;
  answer.log = facts.log;
  // The outcome may arrive before the entry. A view without the joiner must not count as newer.
  answer.sequence = std::max(facts.view.map.version.sequence, result.sequence);
  answer.peers = NamedPeers(facts);
  return Encode(answer);
}

// At most kNamedPeersMax members: this node, the voters, the members that have moved, the others.
std::vector<KnownPeer> MembershipMachine::NamedPeers(const ControlFacts& facts) const {
  const auto rank_of = [&](const KnownPeer& peer) {
    const slots::NodeInfo* node = facts.map.FindNode(peer.node);
    if (node != nullptr && node->voter) return 0;
    return peers_.HasMoved(peer.node) ? 1 : 2;
  };
  std::vector<KnownPeer> peers = {{record_.id, BusAddress(info_)}};
  for (const int rank : {0, 1, 2}) {
    for (const KnownPeer& peer : peers_.all()) {
      if (peers.size() >= kNamedPeersMax) return peers;
      if (peer.node != record_.id && rank_of(peer) == rank) peers.push_back(peer);
    }
  }
  return peers;
}

bool MembershipMachine::HasEnded(const slots::LogId& log) const {
  return std::find(record_.ended.begin(), record_.ended.end(), log) != record_.ended.end();
}

}  // namespace slotmesh::node
