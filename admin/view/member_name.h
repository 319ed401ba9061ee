// Finds the member that a user names. The command line and the Admin service share this rule.
//
// A name is one of: a node id, the start of one (4 digits or more), a shard id (meaning its
// primary), HOST:PORT, [IPv6]:PORT, a port alone, or a host alone. A port is the client port or the
// TLS port. A host is an IP address, an announced host name, or a name that resolves to the
// member's address. A name that fits several members is an error. Pure functions.
#ifndef SLOTMESH_ADMIN_VIEW_MEMBER_NAME_H_
#define SLOTMESH_ADMIN_VIEW_MEMBER_NAME_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/view/address.h"

namespace slotmesh::admin {

// Everything by which one member can be named.
struct MemberNames {
  std::string id;
  std::string shard;  // Empty unless the member is its shard's primary.
  std::string ip;
  std::string hostname;
  uint16_t port = 0;
  uint16_t tls_port = 0;
};

// Returns nothing if `text` is neither a host, nor a port, nor both. A missing host is empty, and a
// missing port is 0.
std::optional<HostPort> SplitAddress(const std::string& text);

// Returns the IP addresses of a host name, or none if the name is unknown.
using ResolveHost = std::function<std::vector<std::string>(const std::string& host)>;

// Returns the index of the member that `name` means. NOT_FOUND if there is none, INVALID_ARGUMENT
// if there are several. Calls `resolve`, which may be null, only if no member matches literally.
absl::StatusOr<size_t> FindNamed(const std::vector<MemberNames>& members, const std::string& name,
                                 const ResolveHost& resolve = nullptr);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_MEMBER_NAME_H_
