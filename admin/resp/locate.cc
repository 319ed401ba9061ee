#include "admin/resp/locate.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/cord.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "admin/resp/cause.h"
#include "admin/resp/layout.h"
#include "admin/view/member_name.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr char kStandalonePayload[] = "slotmesh/standalone";

bool ParsePort(const std::string& text, uint16_t* port) {
  uint32_t number = 0;
  if (!absl::SimpleAtoi(text, &number) || number == 0 || number > 65535) return false;
  *port = static_cast<uint16_t>(number);
  return true;
}

// True if the node sees the connection at the address that the caller has dialed.
bool IsUntranslated(const HostPort& node, RespClient& client) {
  const auto info = client.Ask({"CLIENT", "INFO"});
  if (!info.ok()) return false;
  const auto arrived_at = [&](const std::string& host) {
    return absl::StrContains(info->text, absl::StrCat(" laddr=", ToText({host, node.port}), " "));
  };
  if (node.host == "localhost") return arrived_at("127.0.0.1") || arrived_at("::1");
  return arrived_at(node.host);
}

// Sends a CONFIG GET. The result is empty if the node refuses it.
std::map<std::string, std::string> AskConfig(RespClient& client,
                                             const std::vector<std::string>& request) {
  const auto reply = client.Ask(request);
  return ConfigPairs(reply.value_or(node::ReplyValue()));
}

// The port on which the bus listens. Absent if the node announces that port, or does not say.
std::optional<uint16_t> UnannouncedBusPort(std::map<std::string, std::string>& config) {
  uint16_t port = 0;
  if (!ParsePort(config["cluster-announce-bus-port"], &port)) return std::nullopt;
  if (ParsePort(config["cluster-port"], &port)) return port;
  const bool by_tls = config["tls-cluster"] == "yes" || config["port"] == "0";
  if (!(by_tls && ParsePort(config["tls-port"], &port)) && !ParsePort(config["port"], &port)) {
    return std::nullopt;
  }
  return port + kBusPortOffset;
}

}  // namespace

std::map<std::string, std::string> ConfigPairs(const node::ReplyValue& reply) {
  std::map<std::string, std::string> pairs;
  for (size_t i = 0; i + 1 < reply.elements.size(); i += 2)
    pairs[reply.elements[i].text] = reply.elements[i + 1].text;
  return pairs;
}

std::string ToText(const HostPort& address) { return JoinHostPort(address.host, address.port); }

absl::Status About(const HostPort& node, const absl::Status& status) {
  return CausedBy(status, {status.code(), absl::StrCat(ToText(node), ": ", status.message())});
}

absl::Status FromError(const HostPort& node, const std::string& error,
                       const std::string& login_advice) {
  const std::string said = absl::StrCat(ToText(node), " says: ", error);
  switch (CauseOfReply(error)) {
    case Cause::kNoAuth:
    case Cause::kWrongPassword:
      return WithReply(absl::UnauthenticatedError(
                           absl::StrCat(absl::StripSuffix(said, "."), ". ", login_advice)),
                       error);
    case Cause::kNoPermission:
      return WithReply(absl::UnauthenticatedError(said), error);
    case Cause::kBusy:
    case Cause::kClientsFull:
      return WithReply(absl::ResourceExhaustedError(said), error);
    case Cause::kNoCluster:
      return StandaloneError(node);
    default:
      return WithReply(absl::FailedPreconditionError(said), error);
  }
}

absl::Status StandaloneError(const HostPort& node) {
  absl::Status status = absl::FailedPreconditionError(
      absl::StrCat(ToText(node), " is no cluster node: start it with --cluster-enabled yes"));
  status.SetPayload(kStandalonePayload, absl::Cord(ToText(node)));
  return status;
}

absl::StatusOr<HostPort> ParseHostPort(const std::string& text) {
  if (const auto parts = SplitAddress(text); parts && parts->port != 0) {
    return HostPort{parts->host.empty() ? "127.0.0.1" : parts->host, parts->port};
  }
  return absl::InvalidArgumentError(
      absl::StrCat("not an address: ", text, " (HOST:PORT, a node's client port)"));
}

std::optional<HostPort> StandaloneNodeIn(const absl::Status& error) {
  const auto address =
      ParseHostPort(std::string(error.GetPayload(kStandalonePayload).value_or(absl::Cord())));
  return address.ok() ? std::optional(*address) : std::nullopt;
}

// Only a single port knows SENTINEL. It refuses the command if the user lacks the right to it, or
// if the node is in no formed cluster.
bool IsSinglePort(RespClient& client) {
  const auto reply = client.Ask({"SENTINEL", "HELP"});
  return reply.ok() && (!reply->is_error() || CauseOf(*reply) == Cause::kNoPermission ||
                        CauseOf(*reply) == Cause::kClusterDown);
}

absl::StatusOr<RespClient> OpenClient(const HostPort& node, const ClientLogin& login,
                                      absl::Duration timeout,
                                      std::unique_ptr<node::TlsSession> tls) {
  auto client = RespClient::Connect(node.host, node.port, timeout, std::move(tls));
  if (!client.ok() || (login.password.empty() && !login.verify)) return client;
  if (login.password.empty()) {
    const auto pong = client->Ask({"PING"});
    if (!pong.ok()) return About(node, pong.status());
    if (CauseOf(*pong) != Cause::kNoAuth) return client;
    return FromError(node, pong->text, login.advice);
  }
  std::vector<std::string> auth = {"AUTH"};
  if (!login.user.empty()) auth.push_back(login.user);
  auth.push_back(login.password);
  const auto reply = client->Ask(auth);
  if (!reply.ok()) return About(node, reply.status());
  if (!reply->is_error() || CauseOf(*reply) == Cause::kNoPassword) return client;
  if (login.optional) {
    const auto pong = client->Ask({"PING"});
    if (pong.ok() && !pong->is_error()) return client;
  }
  return FromError(node, reply->text, login.advice);
}

absl::Status SinglePortError(const HostPort& node, RespClient& client) {
  std::string message =
      absl::StrCat(ToText(node), " is the single port of a cluster: name a member's ordinary port");
  // The owner of database 0 answers. Its ports apply only if it has the port that was dialed.
  std::map<std::string, std::string> config =
      AskConfig(client, {"CONFIG", "GET", "port", "tls-port", "single-port", "single-tls-port"});
  for (const std::string name : {"port", "tls-port"}) {
    uint16_t port = 0;
    if (config["single-" + name] == absl::StrCat(node.port) && ParsePort(config[name], &port)) {
      absl::StrAppend(&message, ", such as ", ToText({node.host, port}));
    }
  }
  return WithCause(absl::FailedPreconditionError(message), Cause::kSinglePort);
}

absl::StatusOr<NodeLocation> Locate(const HostPort& node, const OpenConnection& open,
                                    bool want_secret) {
  auto client = open(node);
  if (!client.ok()) return client.status();
  ASSIGN_OR_RETURN(const Layout layout, ReadLayout(node, *client, LayoutRights::kOperator));
  NodeLocation location{.id = layout.self.id, .bus_port = layout.self.bus_port};
  const auto user = client->Ask({"SERVERADMIN", "WHOAMI"});
  if (user.ok() && !user->is_error()) location.user = user->text;
  std::map<std::string, std::string> config =
      AskConfig(*client, {"CONFIG", "GET", "cluster-announce-bus-port", "cluster-port", "port",
                          "tls-port", "tls-cluster"});
  if (!config.empty()) location.bus_has_tls = config["tls-cluster"] == "yes";
  const std::optional<uint16_t> listening = UnannouncedBusPort(config);
  const bool direct = listening.has_value() && IsUntranslated(node, *client);
  location.own_bus_port = direct ? *listening : location.bus_port;
  if (!want_secret) return location;
  const auto secret = client->Ask({"CONFIG", "GET", "cluster-secret"});
  if (secret.ok() && secret->elements.size() == 2) location.secret = secret->elements[1].text;
  return location;
}

}  // namespace slotmesh::admin
