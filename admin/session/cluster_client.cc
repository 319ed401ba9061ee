#include "admin/session/cluster_client.h"

#include <algorithm>

#include "admin/resp/cause.h"
#include "admin/session/blocked_node.h"
#include "admin/session/choose.h"
#include "admin/session/connect.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

std::string OwnIdIn(const wire::ClusterStatus& status) {
  const wire::Node* const self = SelfOf(status);
  return self == nullptr ? "" : self->id();
}

}  // namespace

absl::StatusOr<ClusterClient> ClusterClient::Open(absl::StatusOr<Session> session,
                                                  const ConnectOptions& options,
                                                  const CliEnvironment& environment) {
  RETURN_IF_ERROR(session.status());
  ClusterClient cluster(*std::move(session), options, environment);
  RETURN_IF_ERROR(cluster.Refresh());
  return cluster;
}

absl::StatusOr<ClusterClient> ClusterClient::OpenAnyNode(const ConnectOptions& options,
                                                         const CliEnvironment& environment) {
  auto session = ConnectEvenIfBlocked("", /*any_member=*/true, options, environment);
  const std::optional<HostPort> alone = StandaloneNodeIn(session.status());
  if (!alone.has_value()) return Open(std::move(session), options, environment);
  ClusterClient cluster(Session{.node = *alone}, options, environment);
  cluster.status_.set_standalone(true);
  wire::Node& node = *cluster.status_.add_nodes();
  node.set_host(alone->host);
  node.set_port(alone->port);
  node.set_role(std::string(NameOf(NodeRole::kPrimary)));
  return cluster;
}

absl::Status ClusterClient::Refresh() {
  if (status_.standalone()) return absl::OkStatus();
  ASSIGN_OR_RETURN(status_, entry().Status());
  entry_id_ = OwnIdIn(status_);
  return absl::OkStatus();
}

absl::Status ClusterClient::RefreshWithout(const std::string& id) {
  absl::StatusOr<wire::ClusterStatus> reply =
      absl::UnavailableError("there is no other member to ask");
  for (const wire::Node& node : status_.nodes()) {
    if (!reply.ok() && node.id() != id)
      reply = Call<wire::ClusterStatus>(node, wire::StatusRequest());
  }
  ASSIGN_OR_RETURN(status_, std::move(reply));
  return absl::OkStatus();
}

std::vector<const wire::Node*> ClusterClient::Members(Filter filter) const {
  std::vector<const wire::Node*> members = SortedByAddress(status_);
  std::erase_if(members, [&](const wire::Node* node) { return !filter(*node); });
  return members;
}

ClusterClient::Connections& ClusterClient::ConnectionsOf(const wire::Node& member) const {
  const std::lock_guard lock(*mutex_);
  return connections_[member.id()];
}

absl::StatusOr<HostPort> ClusterClient::AnnouncedAddress(const wire::Node& member) const {
  if (status_.standalone()) return session_.node;
  ASSIGN_OR_RETURN(const HostPort address, ClientAddressOf(member, AddressText(member), options_));
  if (environment_.port_to_dial == nullptr)
    return absl::UnavailableError(ToText(address) + " is not dialled");
  return HostPort{address.host, environment_.port_to_dial(address.port)};
}

absl::StatusOr<AdminClient*> ClusterClient::AdminAt(const wire::Node& member,
                                                    const absl::StatusOr<HostPort>& port,
                                                    const std::string& bus,
                                                    absl::Duration timeout) const {
  std::unique_ptr<AdminClient>& admin =
      ConnectionsOf(member)
          .admins[{session_.auth ? bus : ToText(port.value_or(HostPort())), timeout}];
  if (admin == nullptr) {
    ASSIGN_OR_RETURN(admin, OpenAdmin(session_, {port, bus}, timeout, options_, environment_));
  }
  return admin.get();
}

absl::StatusOr<AdminClient*> ClusterClient::AdminOf(const wire::Node& member,
                                                    absl::Duration timeout) const {
  if (status_.standalone()) return StandaloneError(session_.node);
  const std::string bus = ToText({member.host(), static_cast<uint16_t>(member.bus_port())});
  const bool is_announced = session_.auth != nullptr
                                ? session_.bus == bus
                                : session_.node == AnnouncedAddress(member).value_or(HostPort());
  if (member.id() == entry_id_ && !is_announced) {
    // Behind a load balancer, each new connection may reach another member.
    ASSIGN_OR_RETURN(AdminClient* const admin,
                     AdminAt(member, session_.node, session_.bus, timeout));
    const auto own = admin->Status();
    if (own.ok() && OwnIdIn(*own) == member.id()) return admin;
  }
  return AdminAt(member, AnnouncedAddress(member), bus, timeout);
}

absl::Status ClusterClient::Change(const wire::Node& member, const AdminClient::Message& request,
                                   const AdminClient::OnProgress& on_progress) const {
  ASSIGN_OR_RETURN(AdminClient* const admin, AdminOf(member));
  return admin->Change(request, on_progress);
}

void ClusterClient::LimitWait(absl::Duration timeout) {
  ConnectOptions brief = options_;
  brief.timeout_seconds = absl::ToDoubleSeconds(std::min(options_.timeout(), timeout));
  open_ = ClientPorts(brief);
}

absl::StatusOr<RespClient> ClusterClient::OpenPort(const wire::Node& member) const {
  RETURN_IF_ERROR(open_.status());
  const absl::StatusOr<HostPort> announced = AnnouncedAddress(member);
  const bool named = member.id() == entry_id_ && (options_.bus.empty() || options_.node_given);
  if (named && announced.value_or(HostPort()) != session_.node) {
    absl::StatusOr<RespClient> client = (*open_)(session_.node);
    const auto layout =
        client.ok() ? ReadLayout(session_.node, *client, LayoutRights::kOperator) : client.status();
    if (layout.ok() && layout->self.id == member.id()) return client;
    if (absl::IsDeadlineExceeded(layout.status())) return layout.status();
    // A node that refuses to name itself, as a busy one does, counts as the entry.
    if (!ReplyIn(layout.status()).empty()) return (*open_)(session_.node);
  }
  return announced.ok() ? (*open_)(*announced) : announced.status();
}

absl::StatusOr<node::ReplyValue> ClusterClient::Ask(const wire::Node& member,
                                                    const std::vector<std::string>& words) const {
  std::optional<RespClient>& client = ConnectionsOf(member).port;
  if (!client.has_value()) {
    ASSIGN_OR_RETURN(RespClient opened, OpenPort(member));
    client.emplace(std::move(opened));
  }
  absl::StatusOr<node::ReplyValue> reply = client->Ask(words);
  if (reply.ok() && !reply->is_error()) return reply;
  client.reset();
  const HostPort address = AnnouncedAddress(member).value_or(session_.node);
  return reply.ok() ? FromError(address, reply->text) : About(address, reply.status());
}

}  // namespace slotmesh::admin
