#include "admin/cli/invocation.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "admin/cli/progress.h"
#include "admin/cli/render.h"
#include "admin/resp/cause.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/advice.h"
#include "admin/session/choose.h"
#include "admin/session/node_url.h"
#include "admin/store/store_failure.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

int ExitCodeOf(const absl::Status& status) {
  if (backup::IsStoreFailure(status)) return kExitFailed;
  switch (status.code()) {
    case absl::StatusCode::kOk:
      return kExitOk;
    case absl::StatusCode::kInvalidArgument:
    case absl::StatusCode::kNotFound:
      return kExitUsage;
    case absl::StatusCode::kUnavailable:
    case absl::StatusCode::kDeadlineExceeded:
      return kExitUnreachable;
    case absl::StatusCode::kUnauthenticated:
    case absl::StatusCode::kPermissionDenied:
      return kExitRefused;
    default:
      return kExitFailed;
  }
}

// A member that dies cannot say how far its plan has come.
absl::Status WithMovedSoFar(const absl::Status& error, const wire::Progress& last) {
  const bool was_moving =
      IsIn(last, Phase::kMove) || IsIn(last, Phase::kDatabase) || !last.plan().empty();
  if (!was_moving || !IsUnreachable(error)) return error;
  const std::string moved = slots::DescribeOwned(static_cast<int>(last.slots_done()),
                                                 static_cast<int>(last.databases_done()));
  return WithAdvice(
      error, absl::StrCat("By the last report, ", moved,
                          " had moved. The running move may still finish.\n"
                          "Run slotmesh status on another member before you repeat the command."));
}

}  // namespace

absl::StatusOr<const wire::Node*> Invocation::FindMember(const wire::ClusterStatus& status,
                                                         const std::string& name) const {
  auto found = admin::FindMember(status, name, environment.resolve);
  const std::optional<HostPort> address = SplitAddress(name);
  if (!absl::IsNotFound(found.status()) || !address || address->host.empty() ||
      address->port == 0) {
    return found;
  }
  const auto open = ClientPorts(connect);
  if (!open.ok()) return found;
  const auto location = Locate({address->host, address->port}, *open, /*want_secret=*/false);
  if (CauseOf(location.status()) == Cause::kSinglePort)
    return absl::NotFoundError(location.status().message());
  const wire::Node* const member = location.ok() ? FindById(status, location->id) : nullptr;
  if (member == nullptr) return found;
  return member;
}

absl::Status Invocation::ToId(const wire::ClusterStatus& status, std::string* name) const {
  const auto found = FindMember(status, *name);
  if (found.ok()) *name = (*found)->id();
  return found.status();
}

CliEnvironment Invocation::ForText() const {
  CliEnvironment text = environment;
  if (json) text.out = environment.err;
  return text;
}

int Invocation::Fail(const absl::Status& status) const {
  const std::string text = WithoutUrlLogins(std::string(status.message()));
  std::string advice = AdviceOf(status);
  int code = ExitCodeOf(status);
  const Cause cause = CauseOf(status);
  if (backup::IsStoreFailure(status)) {
    if (advice.empty())
      advice = "Check that the repository is reachable, permits this access and has room.";
  } else if (!connect.tls && cause == Cause::kHungUp) {
    advice =
        "If that port speaks TLS, give --tls, --tls-ca, --tls-cert and --tls-key. To keep them for "
        "all commands,\nset SLOTMESH_TLS=yes, SLOTMESH_TLS_CA, SLOTMESH_TLS_CERT and "
        "SLOTMESH_TLS_KEY, or use a profile.";
  } else if (cause == Cause::kNoPermission) {
    code = kExitRefused;
    advice = "Grant that right with ACL SETUSER, or name another user.";
  } else if (cause == Cause::kCertificateUntrusted || cause == Cause::kCertificateExpired) {
    if (code == kExitUnreachable) code = kExitRefused;
    if (advice.empty())
      advice = "Check that --tls-ca names the authority of the node's certificate.";
  } else if (advice.empty() && NeverReachedBus(status)) {
    advice =
        "Check that the node runs. Its bus listens on 127.0.0.1 by default. Across hosts, set "
        "cluster-bind\nand the same cluster-secret on every node, and open the bus port.";
  } else if (advice.empty() && absl::IsDeadlineExceeded(status)) {
    advice =
        "The node may be stalled, or lack a majority, which slotmesh check shows. A requested "
        "change may still take effect.";
  } else if (advice.empty() && IsUnreachable(status)) {
    advice =
        "Check that the node runs and is reachable. slotmesh check shows what the members see.";
  }
  if (json) environment.out(ErrorJson(text, advice));
  environment.err(absl::StrCat("slotmesh: ", text, "\n", advice, advice.empty() ? "" : "\n"));
  return code;
}

void Invocation::WarnOfLoneNode() const {
  environment.err(
      "slotmesh: warning: the asked node belongs to no cluster, so only it has changed. To change "
      "a cluster, name a member with --node.\n");
}

absl::Status Invocation::CheckCanAsk(const std::string& what) const {
  if (!json && environment.in_terminal) return absl::OkStatus();
  return absl::InvalidArgumentError("there is no terminal to ask on: add --yes " + what);
}

bool Invocation::Confirm(const std::string& question) const {
  environment.out(question + " [y/N] ");
  const std::string answer = absl::AsciiStrToLower(environment.read_line());
  return answer == "y" || answer == "yes";
}

int Invocation::ShowProgress(
    absl::FunctionRef<absl::Status(const AdminClient::OnProgress&)> change) const {
  const absl::Time start = environment.now();
  ProgressLine line(environment.out_terminal && !json, environment.width, start);
  // Scripts expect one JSON object on standard output, so progress goes to standard error.
  const auto& show = json ? environment.err : environment.out;
  wire::Progress last;
  environment.explain_interrupts();
  const absl::Status status = change([&](const wire::Progress& progress) {
    const std::string text = line.Update(progress, environment.now());
    if (!text.empty()) show(text);
    last = progress;
  });
  if (const std::string end = line.Close(); !end.empty()) show(end);
  if (!status.ok()) return Fail(WithMovedSoFar(status, last));
  if (json) environment.out(ResultJson(last, absl::ToDoubleSeconds(environment.now() - start)));
  return kExitOk;
}

}  // namespace slotmesh::admin
