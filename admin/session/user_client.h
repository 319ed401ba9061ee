// Calls the Admin service through a member's client port, as the user that is logged in there.
// node/member/user_calls.h describes the protocol.
#ifndef SLOTMESH_ADMIN_SESSION_USER_CLIENT_H_
#define SLOTMESH_ADMIN_SESSION_USER_CLIENT_H_

#include <functional>
#include <memory>
#include <string>

#include "absl/time/time.h"
#include "admin/resp/locate.h"
#include "admin/rpc/client.h"

namespace slotmesh::admin {

struct UserClientOptions {
  HostPort node;
  OpenConnection open;
  absl::Duration timeout;  // Of a single reply. A stream lasts while the member answers.
  std::string subcommand;
  std::function<absl::Time()> now;
};

// Does not connect yet. A call fails with PERMISSION_DENIED if the user lacks a right, and with
// UNIMPLEMENTED at a member of an older release.
std::unique_ptr<AdminClient> MakeUserClient(UserClientOptions options);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SESSION_USER_CLIENT_H_
