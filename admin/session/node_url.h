// Reads the URLs by which clients name a server: redis://[[USER:]PASSWORD@]HOST[:PORT][/0].
//
// The schemes rediss and valkeys mean TLS, and valkey equals redis. As in redis-cli, the login is
// percent-encoded and the port defaults to 6379. No state.
#ifndef SLOTMESH_ADMIN_SESSION_NODE_URL_H_
#define SLOTMESH_ADMIN_SESSION_NODE_URL_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace slotmesh::admin {

// What URLs say besides their addresses.
struct UrlAccess {
  std::string user;
  std::string password;
  bool tls = false;
};

// Replaces each URL by its HOST:PORT. Each of `names` is one node's name, or a list as in --node.
// INVALID_ARGUMENT if a URL is malformed, or if two differ in their logins or in TLS. An error
// quotes no part of the input, because any part of a malformed URL may belong to the password.
absl::StatusOr<UrlAccess> ReplaceUrls(const std::vector<std::string*>& names);

// Replaces the login of each such URL by "...". A message may quote a URL that was given in the
// wrong place.
std::string WithoutUrlLogins(const std::string& message);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SESSION_NODE_URL_H_
