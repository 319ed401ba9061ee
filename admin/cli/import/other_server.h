// Connects to the server outside the cluster: the source of an import, or the target of an export.
// That server has its own options for the login and for TLS, and its errors name these options.
#ifndef SLOTMESH_ADMIN_CLI_IMPORT_OTHER_SERVER_H_
#define SLOTMESH_ADMIN_CLI_IMPORT_OTHER_SERVER_H_

#include <string>

#include "absl/status/statusor.h"
#include "admin/cli/invocation.h"
#include "admin/resp/locate.h"

namespace slotmesh::admin {

struct OtherServer {
  std::string role;  // "source" or "target", as in the names of its options.
  ClientLogin login;
  bool tls = false;
  std::string tls_ca_file;  // Empty: the cluster's.
};

// The result is thread-safe, and opens only connections on which the server has answered.
absl::StatusOr<OpenConnection> OtherPorts(const Invocation& cli, const OtherServer& server);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_IMPORT_OTHER_SERVER_H_
