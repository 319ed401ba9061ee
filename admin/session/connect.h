// Chooses the member that a command talks to, from the names in --node or in an argument.
//
// A name that is an address is used directly. Any other name (admin/view/member_name.h) is looked
// up in the map of a member whose address is known. Calls block.
#ifndef SLOTMESH_ADMIN_SESSION_CONNECT_H_
#define SLOTMESH_ADMIN_SESSION_CONNECT_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/resp/locate.h"
#include "admin/session/environment.h"
#include "admin/session/session.h"

namespace slotmesh::admin {

// Splits the value of --node or SLOTMESH_NODE at commas and white space.
std::vector<std::string> SplitNodes(const std::string& list);

// Returns the client address of the first member of --node that answers. It skips a node that is in
// no cluster, or not in the profile's, and reports on standard error if it skips the first. Does
// not contact a single address, unless the profile remembers its cluster.
absl::StatusOr<HostPort> ChooseNode(const ConnectOptions& options,
                                    const CliEnvironment& environment);

// Connects to the member that ChooseNode() returns, or to --bus.
absl::StatusOr<Session> Connect(const ConnectOptions& options, const CliEnvironment& environment);

// The member's TLS port with --tls, and otherwise its plain-text port. An error calls it `name`.
absl::StatusOr<HostPort> ClientAddressOf(const wire::Node& node, const std::string& name,
                                         const ConnectOptions& options);

// Returns the client address of exactly the node `name`. HOST:PORT needs no other member. A port
// alone means this machine, unless the user has set --node or SLOTMESH_NODE.
absl::StatusOr<HostPort> AddressOfNamed(const std::string& name, const ConnectOptions& options,
                                        const CliEnvironment& environment);

// Connects to exactly the node `name`, or to --node if `name` is empty. INVALID_ARGUMENT if `name`
// is empty and --node lists several members.
absl::StatusOr<Session> ConnectToNamed(const std::string& name, const ConnectOptions& options,
                                       const CliEnvironment& environment);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SESSION_CONNECT_H_
