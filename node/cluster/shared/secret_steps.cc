#include "node/cluster/shared/secret_steps.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

absl::Status CheckNewSecret(const std::string& secret) {
  if (secret.size() >= kRotatedSecretBytesMin && secret.size() <= kRotatedSecretBytesMax &&
      std::ranges::all_of(secret, absl::ascii_isgraph)) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(
      StrCat("the new secret needs ", kRotatedSecretBytesMin, " to ", kRotatedSecretBytesMax,
             " printable characters without spaces, such as from 'openssl rand -hex 16'"));
}

absl::Status AnotherRotationRuns() {
  return absl::FailedPreconditionError(
      "a rotation to another secret is unfinished: run 'slotmesh secret rotate' without a new "
      "secret first");
}

absl::StatusOr<RotatedSecret> AfterAccept(RotatedSecret secret, const std::string& wanted,
                                          const std::string& in_force,
                                          absl::FunctionRef<std::string()> draw_secret) {
  if (in_force.empty()) {
    return absl::FailedPreconditionError(
        "this cluster has no secret to rotate: it has neither cluster-secret nor a password");
  }
  if (in_force != secret.current && in_force != secret.other()) {
    // The first rotation, or the operator has replaced the secret in the nodes' files since.
    if (!secret.current.empty()) secret.Retire(secret.current);
    secret = {.current = in_force, .retired = std::move(secret.retired)};
  }
  if (!secret.other().empty()) {
    const std::string& running = secret.next.empty() ? secret.current : secret.next;
    if (!wanted.empty() && wanted != running) return AnotherRotationRuns();
    return secret;
  }
  if (wanted == secret.current) return secret;
  secret.next = wanted.empty() ? draw_secret() : wanted;
  RETURN_IF_ERROR(CheckNewSecret(secret.next));
  return secret;
}

}  // namespace

absl::StatusOr<RotatedSecret> AfterSecretStep(RotatedSecret secret, const SharedEdit& edit,
                                              const std::string& in_force,
                                              absl::FunctionRef<std::string()> draw_secret) {
  if (edit.kind == SharedEdit::Kind::kAcceptSecret)
    return AfterAccept(std::move(secret), edit.value, in_force, draw_secret);
  if (edit.kind == SharedEdit::Kind::kProveSecret && !secret.next.empty() &&
      secret.next == edit.value) {
    secret.previous = std::exchange(secret.current, std::exchange(secret.next, ""));
  }
  if (secret.current != edit.value) return AnotherRotationRuns();
  if (edit.kind == SharedEdit::Kind::kRetireSecret && !secret.previous.empty()) {
    secret.Retire(std::exchange(secret.previous, ""));
  }
  return secret;
}

}  // namespace slotmesh::node
