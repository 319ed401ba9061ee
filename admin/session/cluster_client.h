// ClusterClient is the tool's way to all members of a cluster. It owns their list, chooses their
// addresses, and keeps the connections.
//
// The *entry* is the member that the user has named. The client reaches it at the user's address,
// which may be a tunnel, as long as that same member answers there. It reaches the others at the
// addresses that they announce.
//
// The list is part of the Status RPC's report, and no Layout (admin/resp/layout.h). A caller who
// has only the secret, or whose entry is blocked, cannot use a client port.
//
// Calls block. Const methods may run on several threads at once, each for another member.
#ifndef SLOTMESH_ADMIN_SESSION_CLUSTER_CLIENT_H_
#define SLOTMESH_ADMIN_SESSION_CLUSTER_CLIENT_H_

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/resp/fan_out.h"
#include "admin/rpc/client.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "admin/session/session.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {

template <typename Reply>
struct MemberReply {
  const wire::Node* node = nullptr;  // Points into ClusterClient::status().
  absl::StatusOr<Reply> reply = absl::UnknownError("");
};

// The first refusal for lack of a right, which must not pass for a silent member. Otherwise OK.
template <typename Reply>
absl::Status DenialIn(const std::vector<MemberReply<Reply>>& members) {
  for (const MemberReply<Reply>& member : members) {
    if (absl::IsPermissionDenied(member.reply.status())) return member.reply.status();
  }
  return absl::OkStatus();
}

class ClusterClient {
 public:
  using Filter = absl::FunctionRef<bool(const wire::Node&)>;
  // For one reply of the Admin service.
  static constexpr absl::Duration kMemberTimeout = absl::Seconds(1);

  // Knows no members before Refresh(). Borrows `options` and `environment`.
  ClusterClient(Session session, const ConnectOptions& options, const CliEnvironment& environment)
      : options_(options),
        environment_(environment),
        session_(std::move(session)),
        open_(ClientPorts(options)) {}
  // Returns a refreshed client, or the error of `session`.
  static absl::StatusOr<ClusterClient> Open(absl::StatusOr<Session> session,
                                            const ConnectOptions& options,
                                            const CliEnvironment& environment);
  // Opens --node even if it is blocked (blocked_node.h) or standalone. A standalone node is the
  // only member of its status(), and has no Admin service.
  static absl::StatusOr<ClusterClient> OpenAnyNode(const ConnectOptions& options,
                                                   const CliEnvironment& environment);

  const wire::ClusterStatus& status() const { return status_; }
  // These two replace status(), unless they fail. The first asks the entry. The second asks the
  // members in turn, except the one with this id.
  absl::Status Refresh();
  absl::Status RefreshWithout(const std::string& id);

  // Has the timeout of the options. REQUIRES: the node is not standalone.
  AdminClient& entry() const { return *session_.client; }
  const HostPort& entry_address() const { return session_.node; }

  // Sorted by address. Points into status(). FanOut() asks them all.
  std::vector<const wire::Node*> Members(Filter filter) const;

  // The member's Admin service. The result lives as long as this object.
  absl::StatusOr<AdminClient*> AdminOf(const wire::Node& member,
                                       absl::Duration timeout = kMemberTimeout) const;
  template <typename Reply>
  absl::StatusOr<Reply> Call(const wire::Node& member, const AdminClient::Message& request,
                             absl::Duration timeout = kMemberTimeout) const {
    ASSIGN_OR_RETURN(AdminClient* const admin, AdminOf(member, timeout));
    return admin->Call<Reply>(request);
  }
  absl::Status Change(const wire::Node& member, const AdminClient::Message& request,
                      const AdminClient::OnProgress& on_progress) const;
  // Skips the members whose address is not known yet.
  template <typename Reply>
  std::vector<MemberReply<Reply>> CallEach(const AdminClient::Message& request,
                                           Filter filter = IsOnline) const {
    const auto asked = [&](const wire::Node& node) { return node.bus_port() != 0 && filter(node); };
    return FanOut(Members(asked), [&](const wire::Node* node) {
      return MemberReply<Reply>{node, Call<Reply>(*node, request)};
    });
  }

  // Limits the options' timeout for later connections to client ports.
  void LimitWait(absl::Duration timeout);
  // A new connection to the member's client port.
  absl::StatusOr<RespClient> OpenPort(const wire::Node& member) const;
  // Sends a command on a connection that is kept until an error. An error reply becomes an error.
  absl::StatusOr<node::ReplyValue> Ask(const wire::Node& member,
                                       const std::vector<std::string>& words) const;

 private:
  struct Connections {
    std::map<std::pair<std::string, absl::Duration>, std::unique_ptr<AdminClient>>
        admins;  // By address and timeout.
    std::optional<RespClient> port;
  };

  Connections& ConnectionsOf(const wire::Node& member) const;
  absl::StatusOr<HostPort> AnnouncedAddress(const wire::Node& member) const;
  // Makes every client of a member's Admin service. `port` and `bus` lead to that member.
  absl::StatusOr<AdminClient*> AdminAt(const wire::Node& member,
                                       const absl::StatusOr<HostPort>& port, const std::string& bus,
                                       absl::Duration timeout) const;

  const ConnectOptions& options_;
  const CliEnvironment& environment_;
  Session session_;
  absl::StatusOr<OpenConnection> open_;
  wire::ClusterStatus status_;
  std::string entry_id_;
  std::unique_ptr<std::mutex> mutex_ = std::make_unique<std::mutex>();  // Guards the next map.
  mutable std::map<std::string, Connections> connections_;              // By the member's id.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SESSION_CLUSTER_CLIENT_H_
