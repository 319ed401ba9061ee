// The control node's part in the secret of its cluster's bus.
#include <utility>

#include "node/cluster/control/control_node.h"
#include "slots/strings.h"

namespace slotmesh::node {

absl::Status ControlNode::OpenSecret(ControlOutput* out) {
  if (files_.secret == nullptr) return absl::OkStatus();
  absl::StatusOr<AgreedSecret> secret = files_.secret->Load();
  if (!secret.ok()) return secret.status();
  out->secret = told_secret_ = *secret;
  secrets_ =
      std::make_unique<SecretAgreement>(*files_.secret, *std::move(secret), files_.make_secret);
  return absl::OkStatus();
}

SecretAgreement::Own ControlNode::SecretOwn() const {
  const ledger::Leadership leadership = ledger_->leadership();
  return {.self = self(),
          .log = ledger_->log(),
          .view = &ledger_->view(),
          .leader = leadership.leader,
          .leads = leadership.settled,
          .bare = membership_.IsBare(Facts()),
          .joining = membership_.joining(),
          .wanted = local_.wants_secret,
          .cut_off = !has_majority(),
          .absent = AbsentMembers(),
          .peers = membership_.peers(),
          .proofs = local_.password_proofs};
}

std::vector<slots::NodeId> ControlNode::AbsentMembers() const {
  std::vector<slots::NodeId> absent;
  for (uint32_t i = 0; i < reports_.size(); ++i) {
    const gossip::MemberView member = reports_.At(i);
    if (member.member->id == self()) continue;
    if (member.heard != nullptr && member.heard->beat.protocol < kPinSecretSince) return {};
    if (member.state == gossip::State::kDead) absent.push_back(member.member->id);
  }
  return absent;
}

absl::Status ControlNode::On(const CloseBus& input, ControlOutput* out) {
  if (secrets_ == nullptr) {
    out->decided.push_back({input.ticket, absl::OkStatus()});
  } else {
    secrets_->Hurry(input.ticket, now_);
  }
  return absl::OkStatus();
}

absl::Status ControlNode::AnswerAboutSecret(const AskedBy& input, ControlOutput* out) {
  absl::Status disk;
  absl::StatusOr<std::string> answer = absl::FailedPreconditionError(kSecretIsConfigured);
  if (secrets_ != nullptr && input.method != kAskIntroduce) {
    const bool pinned = input.method == kAskPinSecret;
    answer = secrets_->AnswerRequest(SecretOwn(), now_, input.payload, pinned, &disk);
  } else if (secrets_ != nullptr) {
    answer = secrets_->AnswerIntroduction(SecretOwn(), input.payload, input.proven, &disk);
  }
  out->answers.push_back({input.call, std::move(answer)});
  NoteSecretDisk(disk, out);
  return absl::OkStatus();
}

// The cluster goes on as it is: nobody counts on a secret that this node does not keep.
void ControlNode::NoteSecretDisk(const absl::Status& disk, ControlOutput* out) const {
  if (disk.ok()) return;
  out->warnings.push_back(
      StrCat("Cannot keep the secret of the cluster's bus: ", ToStd(disk.message())));
}

void ControlNode::StepSecret(ControlOutput* out) {
  if (secrets_ == nullptr) return;
  if (now_ >= secrets_->NextDeadline()) {
    SecretAgreement::Output done;
    NoteSecretDisk(secrets_->Step(SecretOwn(), now_, &last_ask_, &done), out);
    for (SecretAgreement::Ask& ask : done.asks) {
      out->asks.push_back({ask.ask, std::move(ask.address), std::move(ask.method),
                           std::move(ask.payload), ask.node});
    }
    for (std::string& note : done.notes) out->notes.push_back(std::move(note));
    for (std::string& warning : done.warnings) out->warnings.push_back(std::move(warning));
    for (auto& [ticket, status] : done.hurried) out->decided.push_back({ticket, std::move(status)});
  }
  if (secrets_->secret() != told_secret_) out->secret = told_secret_ = secrets_->secret();
}

}  // namespace slotmesh::node
