#include "admin/cli/import/other_server.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "admin/resp/cause.h"
#include "admin/session/advice.h"

namespace slotmesh::admin {
namespace {

absl::Status WithOtherServerAdvice(const absl::Status& error, const HostPort& address,
                                   const OtherServer& server) {
  const auto advise = [&](const absl::Status& status, const char* advice) {
    return WithAdvice(status, absl::Substitute(advice, server.role));
  };
  if (CauseOf(error) == Cause::kNeverConnected)
    return advise(error, "Check that the $0 runs and is reachable.");
  if (absl::IsUnauthenticated(error) || absl::IsResourceExhausted(error) ||
      absl::IsFailedPrecondition(error)) {
    return error;
  }
  if (server.tls) {
    return advise(error,
                  "Check --$0-tls-ca, --tls-cert and --tls-key, and that the port speaks TLS.");
  }
  // A TLS port answers plain text with an alert, or closes the connection. The new status keeps
  // Invocation::Fail() from advising the cluster's options.
  return advise(absl::IsDeadlineExceeded(error) ? error
                                                : absl::UnavailableError(absl::StrCat(
                                                      "the ", server.role, " ", ToText(address),
                                                      " accepts connections but gives no reply")),
                "If that port speaks TLS, give --$0-tls and --$0-tls-ca. If it needs a client "
                "certificate,\nadd --tls-cert and --tls-key.");
}

}  // namespace

absl::StatusOr<OpenConnection> OtherPorts(const Invocation& cli, const OtherServer& server) {
  const std::string variable =
      absl::StrCat("SLOTMESH_", absl::AsciiStrToUpper(server.role), "_PASSWORD");
  ConnectOptions options = cli.connect;
  options.login = server.login;
  options.login.verify = true;
  options.login.advice =
      absl::Substitute("Give --$0-user and --$0-password, or set $1", server.role, variable);
  if (options.login.password.empty()) {
    options.login.password = cli.environment.getenv(variable.c_str()).value_or("");
  }
  options.tls = server.tls;
  if (!server.tls_ca_file.empty()) options.tls_ca_file = server.tls_ca_file;
  absl::StatusOr<OpenConnection> open = ClientPorts(options);
  if (!open.ok()) return open;
  return [open = *std::move(open), server](const HostPort& address) -> absl::StatusOr<RespClient> {
    absl::StatusOr<RespClient> client = open(address);
    if (client.ok()) return client;
    return WithOtherServerAdvice(client.status(), address, server);
  };
}

}  // namespace slotmesh::admin
