// From what the user said about a node to a connection with its Admin service.
#ifndef SLOTMESH_ADMIN_SESSION_SESSION_H_
#define SLOTMESH_ADMIN_SESSION_SESSION_H_

#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/resp/layout.h"
#include "admin/resp/locate.h"
#include "admin/rpc/client.h"
#include "admin/session/environment.h"
#include "gossip/bus/auth.h"

namespace slotmesh::admin {

inline constexpr char kDefaultNode[] = "127.0.0.1:7000";

struct ConnectOptions {
  std::string node = kDefaultNode;  // Names of members, separated by commas.
  bool node_given = false;          // `node` is from --node, SLOTMESH_NODE or a profile.
  std::string stored_node;          // From SLOTMESH_NODE or a profile, also if --node is given.
  std::string bus;                  // The member's bus address, if the user gives it.
  std::string bus_user;  // With `bus`: the user to whom another member has told the secret.
  std::string secret;
  std::string secret_file;
  ClientLogin login;
  std::string password_file;  // CompleteOptions() reads it into `login`.
  std::string tls_certificate_file;
  std::string tls_key_file;
  std::string tls_ca_file;
  std::string cluster_folder;  // From a profile that `slotmesh init` has written.
  // The cluster that the profile remembers, and the file that says so. Empty if `node` is not the
  // profile's. The id is also empty if the profile has formed no cluster.
  std::string cluster_id;
  std::string cluster_id_file;
  std::string typed_profile;  // From --profile.
  bool tls = false;           // Clients, too, speak TLS with the node.
  // ChooseNode() tests each of several addresses within the subcommand's own rights.
  LayoutRights rights = LayoutRights::kOperator;
  std::string subcommand;  // Such as "users set", for the events of its changes.
  double timeout_seconds = 10;
  // CompleteOptions() sets it. If it is null, unusable TLS files are not read a second time.
  std::function<void(absl::Duration)> sleep;

  absl::Duration timeout() const { return absl::Seconds(timeout_seconds); }
};

struct Session {
  HostPort node;
  std::string bus;                           // As the user reaches it.
  std::string user;                          // Empty if the tool has not logged in.
  std::unique_ptr<bus::Authenticator> auth;  // Null: the tool uses client ports instead of the bus.
  std::unique_ptr<AdminClient> client;       // Uses auth.
};

// The ways to one member.
struct MemberRoute {
  absl::StatusOr<HostPort> port;
  std::string bus;
};

// Returns a client of that member's Admin service, on the session's transport. `timeout` bounds
// single replies.
absl::StatusOr<std::unique_ptr<AdminClient>> OpenAdmin(const Session& session,
                                                       const MemberRoute& member,
                                                       absl::Duration timeout,
                                                       ConnectOptions options,
                                                       const CliEnvironment& environment);

// Opens client ports with the options' TLS, login and timeout. Thread-safe.
absl::StatusOr<OpenConnection> ClientPorts(const ConnectOptions& options);

// Connects to the node whose client port is `node`, or to options.bus. Ignores options.node.
// The secret comes from the options, else their file, else the node itself. Without the secret, or
// without TLS files that fit the bus, the session stays on client ports.
absl::StatusOr<Session> ConnectTo(const HostPort& node, const ConnectOptions& options,
                                  const CliEnvironment& environment);

// Returns the options for a node that is about to join. It may not have the cluster's login yet.
ConnectOptions ForNewcomer(ConnectOptions options);

// Asks the newcomer `node` for its id and its bus port, with the options' login and timeout.
absl::StatusOr<wire::Address> LocateForJoin(const std::string& node, const ConnectOptions& options);

// Warns on standard error if the user has given a password and the newcomer `node` needs none.
void WarnIfOpen(const std::string& node, const ConnectOptions& options,
                const CliEnvironment& environment);

// FAILED_PRECONDITION if `primary` needs a password and the newcomer `node` has no masterauth, nor
// gets one from `cluster`. Its first copy would never finish. OK if a fact cannot be established.
absl::Status CheckCanReplicate(AdminClient& cluster, const std::string& node,
                               const wire::Node& primary, const ConnectOptions& options);

// Checks that `node` is empty or already a member of `cluster`. With `accept_data_loss`, removes
// the node's keys instead of failing.
absl::Status PrepareJoiner(const std::string& node, const ConnectOptions& options,
                           const wire::ClusterStatus& cluster, bool accept_data_loss,
                           uint64_t* keys_to_remove);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SESSION_SESSION_H_
