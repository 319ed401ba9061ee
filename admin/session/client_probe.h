// Tries a member's client port as a client would, with a request that changes nothing.
//
// A primary gets `SETRANGE key 0 ""` for a key of its own slots. That passes every check of a
// write, and stores nothing whether or not the key exists. A replica gets a read. Calls block, and
// are thread-safe.
#ifndef SLOTMESH_ADMIN_SESSION_CLIENT_PROBE_H_
#define SLOTMESH_ADMIN_SESSION_CLIENT_PROBE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "admin/resp/locate.h"
#include "slots/ids.h"

namespace slotmesh::admin {

struct ProbeTarget {
  std::optional<slots::Slot> slot;  // A hash slot of its shard. Absent: the probe uses no key.
  bool primary = false;
};

struct ProbeResult {
  enum class Kind : uint8_t {
    kNotTried,
    kServed,
    kLocked,       // The node did not accept the login.
    kRefused,      // It replied with an error, or refused the TLS handshake.
    kSilent,       // The connection was accepted, but no reply came.
    kUnreachable,  // No connection was made.
  };

  Kind kind = Kind::kNotTried;
  std::string request = {};  // What was tried last, such as "a write".
  std::string error = {};
  // The id of the node that answered. Empty for a server outside cluster mode, absent if unknown.
  std::optional<std::string> id = {};
};

// `client` is a new connection to the member, or the failure to make one.
ProbeResult ProbeClientPort(absl::StatusOr<RespClient> client, const ProbeTarget& target);

// A key in that slot which no application is likely to use. REQUIRES: a hash slot.
std::string ProbeKey(slots::Slot slot);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SESSION_CLIENT_PROBE_H_
