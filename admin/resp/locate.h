// From a node's client port to its bus: address, secret.
#ifndef SLOTMESH_ADMIN_RESP_LOCATE_H_
#define SLOTMESH_ADMIN_RESP_LOCATE_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/resp/resp_client.h"
#include "admin/view/address.h"
#include "node/tls/tls.h"

namespace slotmesh::admin {

// "host:port", "[v6]:port" or "port" (then 127.0.0.1). INVALID_ARGUMENT otherwise.
absl::StatusOr<HostPort> ParseHostPort(const std::string& text);
std::string ToText(const HostPort& address);
// Returns the error `status` with `node` at the start of its message.
absl::Status About(const HostPort& node, const absl::Status& status);

inline constexpr char kLoginAdvice[] = "Give --user and --password-file, or set SLOTMESH_PASSWORD";

// The status for the error reply `error` of `node`. A refused login ends with `login_advice`.
absl::Status FromError(const HostPort& node, const std::string& error,
                       const std::string& login_advice = kLoginAdvice);

// The names and values in a reply to CONFIG GET. Empty for an error reply.
std::map<std::string, std::string> ConfigPairs(const node::ReplyValue& reply);

struct ClientLogin {
  std::string user;
  std::string password;   // Empty: none is sent.
  bool optional = false;  // If the node refuses the login, continue if it needs none.
  bool verify = false;    // Without a password, ask the node at once whether it needs one.
  std::string advice = kLoginAdvice;
};

// A connection with a client port, on which its user is logged in. Errors: those of
// RespClient::Connect, UNAUTHENTICATED.
using OpenConnection = std::function<absl::StatusOr<RespClient>(const HostPort&)>;
absl::StatusOr<RespClient> OpenClient(const HostPort& node, const ClientLogin& login,
                                      absl::Duration timeout,
                                      std::unique_ptr<node::TlsSession> tls);

// What a node tells about itself on its client port.
struct NodeLocation {
  std::string id;
  uint16_t bus_port = 0;  // As the node announces it.
  // The port at which the caller reaches the bus. It differs from `bus_port` if that is a mapped
  // port and the caller is behind the mapping too.
  uint16_t own_bus_port = 0;
  std::optional<bool> bus_has_tls;    // Absent if this client may not read settings.
  std::optional<std::string> secret;  // Its cluster-secret, if it lets this client see it.
  std::optional<std::string> user;    // This client's. Absent if it cannot use SERVERADMIN.
};
// Reads the layout, and CONFIG GET cluster-secret if `want_secret`. UNAVAILABLE if nobody
// answers, UNAUTHENTICATED if a password is needed, RESOURCE_EXHAUSTED if the node is busy or at
// maxclients, FAILED_PRECONDITION if it is no node of a cluster.
absl::StatusOr<NodeLocation> Locate(const HostPort& node, const OpenConnection& open,
                                    bool want_secret);

absl::Status StandaloneError(const HostPort& node);
// The node that has caused this error of Locate() by not being in cluster mode.
std::optional<HostPort> StandaloneNodeIn(const absl::Status& error);
// REQUIRES: `client` leads to a slotmesh node.
bool IsSinglePort(RespClient& client);
// Advises the ordinary port instead of the single port `node`, to which `client` leads.
absl::Status SinglePortError(const HostPort& node, RespClient& client);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESP_LOCATE_H_
