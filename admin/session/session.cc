#include "admin/session/session.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "admin/resp/cause.h"
#include "admin/session/advice.h"
#include "admin/session/newcomer.h"
#include "admin/session/user_client.h"
#include "slots/base/status_macros.h"
#include "slots/base/text_file.h"

namespace slotmesh::admin {
namespace {

constexpr int kRenewalRetries = 10;
constexpr absl::Duration kRenewalPause = absl::Milliseconds(100);

// A renewal replaces the certificate and its key in two steps, so they can briefly mismatch.
template <typename LoadFiles>
auto RetryDuringRenewal(const ConnectOptions& options, const LoadFiles& load) {
  auto loaded = load();
  if (options.tls_key_file.empty() || !options.sleep) return loaded;
  for (int retries = 0; !loaded.ok() && retries < kRenewalRetries; ++retries) {
    options.sleep(kRenewalPause);
    loaded = load();
  }
  return loaded;
}

absl::StatusOr<std::string> FindSecret(const ConnectOptions& options) {
  if (!options.secret.empty() || options.secret_file.empty()) return options.secret;
  absl::StatusOr<std::string> line = ReadFirstLine(options.secret_file);
  if (line.ok()) absl::StripAsciiWhitespace(&*line);
  if (line.ok() && !line->empty()) return line;
  return absl::InvalidArgumentError(absl::StrCat(
      "no secret in ", options.secret_file, ": ",
      line.ok() ? "its first line must be the nodes' cluster-secret" : line.status().message()));
}

// What the node says on its client port.
absl::StatusOr<NodeLocation> AskLocation(const HostPort& node, const ConnectOptions& options,
                                         bool want_secret) {
  const auto open = ClientPorts(options);
  if (!open.ok()) return open.status();
  return Locate(node, *open, want_secret);
}

// A user who speaks TLS must not send changes over a bus in plain text.
bool TlsFitsBus(const NodeLocation& node, const ConnectOptions& options) {
  const bool has_files = !options.tls_certificate_file.empty() && !options.tls_ca_file.empty();
  return node.bus_has_tls.value_or(has_files) ? has_files : !options.tls;
}

absl::StatusOr<std::unique_ptr<bus::Authenticator>> BusCredentials(
    const std::string& secret, const HostPort& node, const ConnectOptions& options,
    const CliEnvironment& environment) {
  const auto find_secret = [node, options] {
    return AskLocation(node, options, /*want_secret=*/true)
        .value_or(NodeLocation())
        .secret.value_or("");
  };
  return RetryDuringRenewal(options, [&] {
    return bus::Authenticator::CreateForCaller(
        {.secret = secret,
         .certificate_file = options.tls_certificate_file,
         .key_file = options.tls_key_file,
         .ca_file = options.tls_ca_file},
        {.now = environment.now, .random = environment.random, .find_secret = find_secret});
  });
}

}  // namespace

absl::StatusOr<OpenConnection> ClientPorts(const ConnectOptions& options) {
  auto tls = std::make_shared<node::Tls>();
  if (options.tls) {
    node::Config config;
    config.tls_ca_cert_file = options.tls_ca_file;
    config.tls_client_cert_file = options.tls_certificate_file;
    config.tls_client_key_file = options.tls_key_file;
    RETURN_IF_ERROR(RetryDuringRenewal(options, [&] { return tls->ApplyToClient(config); }));
  }
  // Anybody can get a certificate from a public CA, so such a certificate must name the host.
  const bool checks_host = options.tls_ca_file.empty();
  return
      [tls, checks_host, login = options.login, timeout = options.timeout()](const HostPort& node) {
        return OpenClient(node, login, timeout, tls->Connect(checks_host ? node.host : ""));
      };
}

absl::StatusOr<std::unique_ptr<AdminClient>> OpenAdmin(const Session& session,
                                                       const MemberRoute& member,
                                                       absl::Duration timeout,
                                                       ConnectOptions options,
                                                       const CliEnvironment& environment) {
  if (session.auth != nullptr) {
    return MakeAdminClient(member.bus, session.auth.get(), timeout,
                           {session.user, options.subcommand});
  }
  RETURN_IF_ERROR(member.port.status());
  options.timeout_seconds = absl::ToDoubleSeconds(timeout);
  ASSIGN_OR_RETURN(OpenConnection open, ClientPorts(options));
  return MakeUserClient(
      {*member.port, std::move(open), timeout, options.subcommand, environment.now});
}

absl::StatusOr<Session> ConnectTo(const HostPort& node, const ConnectOptions& options,
                                  const CliEnvironment& environment) {
  ASSIGN_OR_RETURN(std::string secret, FindSecret(options));
  Session session{.node = node, .bus = options.bus, .user = options.bus_user};
  bool on_bus = true;
  if (session.bus.empty()) {
    ASSIGN_OR_RETURN(const NodeLocation location, AskLocation(node, options, secret.empty()));
    session.bus = ToText({node.host, location.own_bus_port});
    session.user = location.user.value_or(options.login.user);
    const bool has_secret = !secret.empty() || location.secret.has_value();
    on_bus = !location.user.has_value() || (has_secret && TlsFitsBus(location, options));
    secret = location.secret.value_or(secret);
  }
  if (on_bus) {
    ASSIGN_OR_RETURN(session.auth, BusCredentials(secret, node, options, environment));
  }
  ASSIGN_OR_RETURN(session.client, OpenAdmin(session, {node, session.bus}, options.timeout(),
                                             options, environment));
  return session;
}

ConnectOptions ForNewcomer(ConnectOptions options) {
  options.login.optional = true;
  return options;
}

void WarnIfOpen(const std::string& node, const ConnectOptions& options,
                const CliEnvironment& environment) {
  const auto address = ParseHostPort(node);
  if (options.login.password.empty() || !address.ok()) return;
  ConnectOptions anonymous = options;
  anonymous.login = {};
  if (!AskLocation(*address, anonymous, /*want_secret=*/false).ok()) return;
  environment.err(absl::StrCat(
      "slotmesh: warning: ", ToText(*address),
      " serves clients without a password. Give it the requirepass or the users of the other "
      "members.\n"));
}

absl::Status CheckCanReplicate(AdminClient& cluster, const std::string& node,
                               const wire::Node& primary, const ConnectOptions& options) {
  const auto address = ParseHostPort(node);
  const auto open = ClientPorts(ForNewcomer(options));
  // With TLS, the replica's certificate may log it in.
  if (options.login.password.empty() || options.tls || !address.ok() || !open.ok()) {
    return absl::OkStatus();
  }
  auto client = (*open)(*address);
  if (!client.ok()) return absl::OkStatus();
  const auto setting = client->Ask({"CONFIG", "GET", "masterauth"});
  if (!setting.ok() || setting->elements.size() != 2 || !setting->elements[1].text.empty()) {
    return absl::OkStatus();
  }
  const auto shared = cluster.Call<wire::ConfigReply>(wire::ConfigRequest());
  const auto gives_password = [](const wire::ConfigReply::Setting& one) {
    return one.shared() && one.alias() == "masterauth";
  };
  if (shared.ok() && std::ranges::any_of(shared->settings(), gives_password))
    return absl::OkStatus();
  const HostPort source{primary.host(), static_cast<uint16_t>(primary.port())};
  auto anonymous = OpenClient(source, {}, options.timeout(), /*tls=*/nullptr);
  if (!anonymous.ok()) return absl::OkStatus();
  const auto pong = anonymous->Ask({"PING"});
  if (!pong.ok() || CauseOf(*pong) != Cause::kNoAuth) return absl::OkStatus();
  return WithAdvice(
      absl::FailedPreconditionError(absl::StrCat(ToText(*address),
                                                 " has no masterauth, and its primary ",
                                                 ToText(source), " needs a password")),
      absl::StrCat(
          "Set masterauth in its configuration file and restart it, or run: slotmesh call ",
          ToText(*address), " CONFIG SET masterauth PASSWORD"));
}

absl::StatusOr<wire::Address> LocateForJoin(const std::string& node,
                                            const ConnectOptions& options) {
  const auto address = ParseHostPort(node);
  if (!address.ok()) return address.status();
  const auto location = AskLocation(*address, ForNewcomer(options), /*want_secret=*/false);
  if (!location.ok()) return location.status();
  wire::Address result;
  // The asked member resolves nothing: names that mean this machine become its address.
  result.set_host(address->host == "localhost" ? "127.0.0.1" : address->host);
  result.set_port(address->port);
  result.set_bus_port(location->bus_port);
  result.set_id(location->id);
  return result;
}

absl::Status PrepareJoiner(const std::string& node, const ConnectOptions& options,
                           const wire::ClusterStatus& cluster, bool accept_data_loss,
                           uint64_t* keys_to_remove) {
  const auto address = ParseHostPort(node);
  if (!address.ok()) return address.status();
  const auto open = ClientPorts(ForNewcomer(options));
  if (!open.ok()) return open.status();
  std::vector<std::string> members;
  for (const wire::Node& member : cluster.nodes()) members.push_back(member.id());
  return CheckJoiner(*address, *open, members, static_cast<int>(cluster.assigned_slots()),
                     accept_data_loss, keys_to_remove, options.sleep);
}

}  // namespace slotmesh::admin
