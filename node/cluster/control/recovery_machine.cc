#include "node/cluster/control/recovery_machine.h"

#include <algorithm>
#include <utility>

#include "absl/random/distributions.h"
#include "gossip/bus/refusal.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// A reason against a recovery that may end by itself.
absl::Status NotYet(const std::string& why) { return absl::AbortedError(why); }

}  // namespace

RecoveryMachine::RecoveryMachine(const ControlOptions& options, absl::Time started,
                                 absl::BitGenRef random, uint64_t& last_ask)
    : ready_at_(started + std::min(options.node_timeout, kUptimeMax)),
      random_(random),
      last_ask_(last_ask) {}

void RecoveryMachine::Request(absl::Time now, const RecoverQuorum& request, ControlOutput* out) {
  if (tickets_.size() >= kRequestsMax) {
    out->decided.push_back(
        {request.ticket, absl::ResourceExhaustedError("a recovery is already running")});
    return;
  }
  tickets_.push_back(request.ticket);
  give_up_at_ = now + kPatience;
  Wake(now);
}

void RecoveryMachine::Wake(absl::Time now) {
  if (stage_ != Stage::kIdle && stage_ != Stage::kPausing) return;
  stage_ = Stage::kPausing;
  next_step_ = now;
}

bool RecoveryMachine::OnRpcRequest(const Own& own, const RpcRequest& request, ControlOutput* out) {
  const auto answer = [&](absl::StatusOr<std::string> text) {
    out->answers.push_back({request.call, std::move(text)});
  };
  const absl::StatusOr<RecoveryRequest> meant = DecodeRecoveryRequest(request.payload);
  if (!meant.ok() || meant->node != own.facts.self || meant->log != own.facts.log) {
    answer(meant.ok() ? absl::NotFoundError("another node answers at this address")
                      : meant.status());
    return false;
  }
  if (request.method == kAskStanding) {
    StandingAnswer standing = own.standing();
    standing.surveying = stage_ == Stage::kSurveying;
    answer(Encode(standing));
  } else if (stage_ == Stage::kHandingOver || calls_.size() >= kRequestsMax) {
    answer(NotYet("another recovery is running"));
  } else {
    calls_.push_back(request.call);
    Wake(own.facts.now);
  }
  return true;
}

bool RecoveryMachine::OnAnswered(absl::Time now, const Answered& answer, ControlOutput* out) {
  if (stage_ == Stage::kHandingOver && answer.ask == hand_over_ask_) {
    const absl::Status& status = answer.answer.status();
    if (status.ok() || absl::IsFailedPrecondition(status)) {
      Finish(status, out);
    } else {
      RetryOrFail(now, status, out);
    }
    return true;
  }
  const auto asked = survey_.open.extract(answer.ask);
  if (asked.empty()) return false;
  next_step_ = now;
  const absl::Status& failure = answer.answer.status();
  if (absl::IsUnimplemented(failure)) survey_.too_old.push_back(asked.mapped());
  if (bus::IsCredentialRefusal(failure) || bus::IsDuplicateRefusal(failure)) {
    survey_.refusing.push_back(asked.mapped());
  }
  if (!answer.answer.ok()) return true;
  absl::StatusOr<StandingAnswer> standing = DecodeStandingAnswer(*answer.answer);
  if (standing.ok() && standing->standing.node == asked.mapped()) {
    survey_.answers.push_back(*std::move(standing));
  }
  return true;
}

bool RecoveryMachine::Step(const Own& own, ControlOutput* out) {
  if (own.facts.now < next_step_) return false;
  if (stage_ == Stage::kPausing) BeginSurvey(own);
  AskMore(own, out);
  next_step_ = survey_.deadline;
  if (own.facts.now < survey_.deadline && !survey_.open.empty()) return false;
  return Conclude(own, out);
}

void RecoveryMachine::BeginSurvey(const Own& own) {
  stage_ = Stage::kSurveying;
  survey_ = {.deadline = own.facts.now + kSurveyTime, .members = own.peers()};
  std::erase_if(survey_.members,
                [&](const KnownPeer& peer) { return peer.node == own.facts.self; });
  // Questions to lost hosts may stay open until the deadline, so the heard members go first.
  std::stable_partition(survey_.members.begin(), survey_.members.end(),
                        [&](const KnownPeer& peer) { return own.hears(peer.node); });
}

void RecoveryMachine::AskMore(const Own& own, ControlOutput* out) {
  // Any member may have most of the ledger, so the survey lasts until each one was asked.
  if (survey_.asked < survey_.members.size()) survey_.deadline = own.facts.now + kSurveyTime;
  while (survey_.asked < survey_.members.size() && survey_.open.size() < kOpenQuestionsMax) {
    const KnownPeer& member = survey_.members[survey_.asked++];
    survey_.open.emplace(++last_ask_, member.node);
    out->asks.push_back({last_ask_, member.address, std::string(kAskStanding),
                         Encode(RecoveryRequest{member.node, own.facts.log})});
  }
}

bool RecoveryMachine::Conclude(const Own& own, ControlOutput* out) {
  survey_.open.clear();
  survey_.answers.push_back(own.standing());
  std::vector<ledger::Standing> standings;
  standings.reserve(survey_.answers.size());
  for (const StandingAnswer& answer : survey_.answers) standings.push_back(answer.standing);
  const ledger::Standing* best = ledger::HasMost(standings);
  absl::Status status =
      best == nullptr
          ? absl::FailedPreconditionError(
                "no reachable member has a ledger or a stored map: start a member that has one")
          : CheckMajorityIsLost(standings, *best);
  if (status.ok()) status = CheckNoVoterRefuses(*best);
  if (!status.ok()) {
    Finish(status, out);
    return false;
  }
  status = CheckNothingIsPending(own, *best);
  if (status.ok() && best->node == own.facts.self) return true;
  if (status.ok() && calls_.empty()) {
    HandOver(own, best->node, out);
    return false;
  }
  if (status.ok()) status = NotYet(StrCat("node ", best->node.ToHex(), " has more of the ledger"));
  RetryOrFail(own.facts.now, status, out);
  return false;
}

// A voter that refuses this node may belong to a majority, and it may have more of the ledger.
absl::Status RecoveryMachine::CheckNoVoterRefuses(const ledger::Standing& best) const {
  for (const ledger::Server& voter : best.voters) {
    if (std::count(survey_.refusing.begin(), survey_.refusing.end(), voter.node) == 0) continue;
    return absl::FailedPreconditionError(
        StrCat("voter ", voter.node.ToHex(),
               " runs, but refuses this node: it has another cluster-secret or certificate, or it "
               "hears another process with this node's id"));
  }
  return absl::OkStatus();
}

absl::Status RecoveryMachine::CheckMajorityIsLost(const std::vector<ledger::Standing>& standings,
                                                  const ledger::Standing& best) const {
  const auto answers = [&](const ledger::Server& voter) {
    return std::count(survey_.too_old.begin(), survey_.too_old.end(), voter.node) > 0 ||
           std::any_of(standings.begin(), standings.end(), [&](const ledger::Standing& member) {
             return ledger::CanVoteAs(member, voter);
           });
  };
  const auto present =
      static_cast<size_t>(std::count_if(best.voters.begin(), best.voters.end(), answers));
  if (present <= best.voters.size() / 2) return absl::OkStatus();
  return absl::FailedPreconditionError(StrCat(
      present, " of ", best.voters.size(), " voters answer: the cluster can decide, or soon will"));
}

absl::Status RecoveryMachine::CheckNothingIsPending(const Own& own,
                                                    const ledger::Standing& best) const {
  // A member that hands the request over has checked its own uptime.
  if (calls_.empty() && own.facts.now < ready_at_) return NotYet("this node has only just started");
  std::vector<slots::NodeId> answered;
  for (const StandingAnswer& answer : survey_.answers) {
    const std::string node = answer.standing.node.ToHex();
    if (answer.surveying) return NotYet(StrCat("node ", node, " is running a recovery too"));
    if (answer.saw_majority) {
      return NotYet(StrCat("node ", node, " has reached a majority within the node timeout"));
    }
    answered.push_back(answer.standing.node);
  }
  std::sort(answered.begin(), answered.end());
  for (const KnownPeer& member : survey_.members) {
    if (std::binary_search(answered.begin(), answered.end(), member.node)) continue;
    if (std::count(survey_.too_old.begin(), survey_.too_old.end(), member.node) == 0) {
      if (!own.hears(member.node)) continue;
      return NotYet(StrCat("node ", member.node.ToHex(),
                           " was heard within the node timeout, but does not answer"));
    }
    // An older version reports its map only by gossip. This node pulls a newer map by itself.
    const std::optional<gossip::MemberView> seen = own.facts.peers.Find(member.node);
    const slots::MapVersion most{own.facts.log, best.generation,
                                 best.sequence + best.views.size() - 1};
    if (seen.has_value() && seen->heard != nullptr && slots::IsNewer(seen->heard->beat.map, most)) {
      return NotYet(StrCat("node ", member.node.ToHex(), " has a newer map"));
    }
  }
  return absl::OkStatus();
}

void RecoveryMachine::HandOver(const Own& own, const slots::NodeId& node, ControlOutput* out) {
  const auto member = std::find_if(survey_.members.begin(), survey_.members.end(),
                                   [&](const KnownPeer& peer) { return peer.node == node; });
  stage_ = Stage::kHandingOver;
  next_step_ = absl::InfiniteFuture();
  hand_over_ask_ = ++last_ask_;
  out->asks.push_back({hand_over_ask_, member->address, std::string(kAskRecover),
                       Encode(RecoveryRequest{node, own.facts.log})});
  out->notes.push_back(
      StrCat("Node ", node.ToHex(), " has most of the ledger. Asking it to recover the quorum"));
}

// A member that has handed a request over retries by itself.
void RecoveryMachine::RetryOrFail(absl::Time now, const absl::Status& why, ControlOutput* out) {
  for (const uint64_t call : std::exchange(calls_, {})) out->answers.push_back({call, why});
  if (tickets_.empty() || now >= give_up_at_) {
    return Finish(absl::FailedPreconditionError(StrCat(ToStd(why.message()), ": try again")), out);
  }
  stage_ = Stage::kPausing;
  // A pause longer than the last survey lets one of two competing surveys run alone.
  const absl::Duration took = std::min(now - (survey_.deadline - kSurveyTime), kSurveyTime);
  next_step_ = now + (kRetry + took) * absl::Uniform<double>(random_, 0, 2);
  next_step_ = std::min(next_step_, give_up_at_);
}

void RecoveryMachine::Finish(const absl::Status& status, ControlOutput* out) {
  for (const uint64_t ticket : std::exchange(tickets_, {}))
    out->decided.push_back({ticket, status});
  for (const uint64_t call : std::exchange(calls_, {})) {
    out->answers.push_back({call, status.ok() ? absl::StatusOr<std::string>("") : status});
  }
  stage_ = Stage::kIdle;
  next_step_ = absl::InfiniteFuture();
  survey_ = {};
}

}  // namespace slotmesh::node
