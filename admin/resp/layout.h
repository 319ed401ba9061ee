// Which server has which slot, as it tells clients.
#ifndef SLOTMESH_ADMIN_RESP_LAYOUT_H_
#define SLOTMESH_ADMIN_RESP_LAYOUT_H_

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/resp/locate.h"
#include "admin/resp/resp_client.h"
#include "slots/ids.h"

namespace slotmesh::admin {

struct Routes {
  bool clustered = false;  // Else the one server has all slots.
  static constexpr int kNobody = -1;
  std::vector<HostPort> primaries;
  std::vector<HostPort> replicas = {};
  std::array<int, slots::kSlotCount> owner;  // An index of `primaries`, or kNobody.
};

// Asks the server at `asked`, to which `client` leads. One that is in no cluster has all slots.
absl::StatusOr<Routes> ReadRoutes(RespClient& client, const HostPort& asked);

// The server in a MOVED or ASK reply of `asked`. Absent for another error.
std::optional<HostPort> ServerIn(const std::string& error, const HostPort& asked);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESP_LAYOUT_H_
