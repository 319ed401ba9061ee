#include "admin/cli/change/locked_joiner.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "admin/session/session.h"
#include "admin/view/standing.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

bool SharesUser(AdminClient& member, const std::string& name) {
  wire::ConfigRequest request;
  request.set_with_users(true);
  const auto config = member.Call<wire::ConfigReply>(request);
  return config.ok() && std::ranges::any_of(config->users(), [&name](const auto& user) {
           return user.shared() && user.name() == name;
         });
}

// NOT_FOUND if route.bus belongs to another node.
absl::Status CheckJoinerByBus(const HostPort& node, const wire::ClusterStatus& cluster,
                              const ConnectOptions& route, const CliEnvironment& environment,
                              std::string* id) {
  ASSIGN_OR_RETURN(const Session session, ConnectTo(node, route, environment));
  ASSIGN_OR_RETURN(const wire::ClusterStatus status, session.client->Status());
  const auto own = std::find_if(status.nodes().begin(), status.nodes().end(), [&](const auto& one) {
    return one.myself() && (one.port() == node.port || one.tls_port() == node.port);
  });
  if (own == status.nodes().end()) return absl::NotFoundError("another node has that bus");
  *id = own->id();
  const auto is_joiner = [&own](const wire::Node& member) { return member.id() == own->id(); };
  if (std::ranges::any_of(cluster.nodes(), is_joiner)) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto standing,
                   session.client->Call<wire::StandingReply>(wire::StandingRequest()));
  if (standing.history() == static_cast<uint32_t>(History::kFresh)) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      ToText(node), " refuses the login and is not empty: start it with an empty directory"));
}

}  // namespace

absl::StatusOr<wire::Address> LocateLockedJoiner(const Invocation& cli,
                                                 const wire::ClusterStatus& cluster,
                                                 const std::string& node,
                                                 const absl::Status& refusal) {
  ASSIGN_OR_RETURN(const HostPort joiner, ParseHostPort(node));
  ASSIGN_OR_RETURN(const Session member, cli.Connect());
  const std::string& user = cli.connect.login.user;
  const int bus_port = joiner.port + kBusPortOffset;
  if (member.auth == nullptr || bus_port > UINT16_MAX || cli.environment.port_to_dial == nullptr ||
      !SharesUser(*member.client, user.empty() ? "default" : user)) {
    return refusal;
  }
  ConnectOptions route = cli.connect;
  route.bus = ToText({joiner.host, cli.environment.port_to_dial(static_cast<uint16_t>(bus_port))});
  route.secret_file.clear();
  route.secret = member.auth->secret();
  wire::Address address;
  absl::Status fit =
      CheckJoinerByBus(joiner, cluster, route, cli.environment, address.mutable_id());
  if (absl::IsUnauthenticated(fit)) {
    route.secret.clear();  // A node gets an agreed secret only when it joins.
    fit = CheckJoinerByBus(joiner, cluster, route, cli.environment, address.mutable_id());
  }
  if (absl::IsUnauthenticated(fit)) {
    return absl::UnauthenticatedError(
        absl::StrCat(ToText(joiner),
                     " refuses the login, and has another secret than the cluster. Start it with "
                     "the cluster-secret that is in force, which a rotation changes"));
  }
  if (!fit.ok()) return absl::IsFailedPrecondition(fit) ? fit : refusal;
  address.set_host(joiner.host == "localhost" ? "127.0.0.1" : joiner.host);
  address.set_port(joiner.port);
  return address;
}

}  // namespace slotmesh::admin
