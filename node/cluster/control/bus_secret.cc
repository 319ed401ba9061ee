#include "node/cluster/control/bus_secret.h"

#include <utility>
#include <vector>

#include "node/cluster/control/questions.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// The members that gossip has declared dead. Empty if any member is known to lack kAskPinSecret.
std::vector<slots::NodeId> AbsentMembers(const ControlFacts& facts) {
  std::vector<slots::NodeId> absent;
  for (uint32_t i = 0; i < facts.peers.size(); ++i) {
    const gossip::MemberView member = facts.peers.At(i);
    if (member.member->id == facts.self) continue;
    if (member.heard != nullptr && member.heard->beat.protocol < kPinSecretSince) return {};
    if (member.state == gossip::State::kDead) absent.push_back(member.member->id);
  }
  return absent;
}

SecretAgreement::Own AgreementInputOf(const BusSecret::Own& own) {
  const ControlFacts& facts = own.facts;
  return {.self = facts.self,
          .log = facts.log,
          .view = &facts.view,
          .leader = facts.leadership.leader,
          .leads = facts.leadership.settled,
          .bare = own.bare,
          .joining = own.joining,
          .wanted = facts.local.wants_secret,
          .cut_off = !facts.has_majority,
          .absent = [&facts] { return AbsentMembers(facts); },
          .peers = own.peers,
          .proofs = facts.local.password_proofs};
}

void WarnIfUnsaved(const absl::Status& disk, ControlOutput* out) {
  if (disk.ok()) return;
  out->warnings.push_back(
      StrCat("Cannot keep the secret of the cluster's bus: ", ToStd(disk.message())));
}

}  // namespace

absl::Status BusSecret::Open(SecretFile* file, std::function<std::string()> make_secret,
                             ControlOutput* out) {
  if (file == nullptr) return absl::OkStatus();
  ASSIGN_OR_RETURN(AgreedSecret secret, file->Load());
  out->secret = reported_ = secret;
  agreement_.emplace(*file, std::move(secret), std::move(make_secret));
  return absl::OkStatus();
}

bool BusSecret::Handles(std::string_view method) {
  return method == kAskSecret || method == kAskPinSecret || method == kAskIntroduce;
}

void BusSecret::OnRpcRequest(const Own& own, const RpcRequest& input, ControlOutput* out) {
  absl::Status disk;
  // Older members compare this message, so it must not change.
  absl::StatusOr<std::string> answer = absl::FailedPreconditionError(kSecretIsConfigured);
  if (agreement_.has_value() && input.method != kAskIntroduce) {
    const bool pinned = input.method == kAskPinSecret;
    answer = agreement_->AnswerRequest(AgreementInputOf(own), own.facts.now, input.payload, pinned,
                                       &disk);
  } else if (agreement_.has_value()) {
    answer =
        agreement_->AnswerIntroduction(AgreementInputOf(own), input.payload, input.proven, &disk);
  }
  out->answers.push_back({input.call, std::move(answer)});
  WarnIfUnsaved(disk, out);
}

bool BusSecret::OnAnswered(const Own& own, const Answered& input, ControlOutput* out) {
  absl::Status disk;
  if (!agreement_.has_value() ||
      !agreement_->OnAnswer(AgreementInputOf(own), own.facts.now, input.ask, input.answer, &disk)) {
    return false;
  }
  WarnIfUnsaved(disk, out);
  return true;
}

void BusSecret::OnMeet(absl::Time now, const MeetNode& input) {
  if (agreement_.has_value()) agreement_->Introduce(input.address, input.proofs, now);
}

void BusSecret::OnRotated(const std::string& secret, ControlOutput* out) {
  if (agreement_.has_value() && !secret.empty()) WarnIfUnsaved(agreement_->Rotate(secret), out);
}

void BusSecret::OnCloseBus(absl::Time now, const CloseBus& input, ControlOutput* out) {
  if (agreement_.has_value()) {
    agreement_->Hurry(input.ticket, now);
  } else {
    out->decided.push_back({input.ticket, absl::OkStatus()});
  }
}

void BusSecret::Step(const Own& own, ControlOutput* out) {
  if (!agreement_.has_value()) return;
  if (own.facts.now >= agreement_->NextDeadline()) {
    SecretAgreement::Output done;
    WarnIfUnsaved(agreement_->Step(AgreementInputOf(own), own.facts.now, &last_ask_, &done), out);
    for (SecretAgreement::Ask& ask : done.asks) {
      out->asks.push_back({ask.ask, std::move(ask.address), std::move(ask.method),
                           std::move(ask.payload), ask.node});
    }
    for (std::string& note : done.notes) out->notes.push_back(std::move(note));
    for (std::string& warning : done.warnings) out->warnings.push_back(std::move(warning));
    for (auto& [ticket, status] : done.hurried) out->decided.push_back({ticket, std::move(status)});
  }
  if (agreement_->secret() != reported_) out->secret = reported_ = agreement_->secret();
}

absl::Time BusSecret::NextDeadline() const {
  return agreement_.has_value() ? agreement_->NextDeadline() + kCheckSlack : absl::InfiniteFuture();
}

}  // namespace slotmesh::node
