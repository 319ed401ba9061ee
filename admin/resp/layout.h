// Learns through the client port which server has which slots. Calls block.
//
// There are two requests, because their users have different rights. Both give a Layout with
// complete addresses, in which a server outside cluster mode has all slots.
#ifndef SLOTMESH_ADMIN_RESP_LAYOUT_H_
#define SLOTMESH_ADMIN_RESP_LAYOUT_H_

#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/records.h"
#include "admin/resp/locate.h"
#include "slots/ids.h"

namespace slotmesh::admin {

using backup::Layout;

// `client` leads to `asked`.
using ReadLayout = absl::StatusOr<Layout> (*)(const HostPort& asked, RespClient& client);
// Sends CLUSTER SLOTS, which Redis and Valkey have too, and every application may send. The result
// has no ids, whole databases or moves.
absl::StatusOr<Layout> ReadClientLayout(const HostPort& asked, RespClient& client);
// Sends SERVERBACKUP LAYOUT, which needs only the right to take backups.
absl::StatusOr<Layout> ReadBackupLayout(const HostPort& asked, RespClient& client);

// Follows the layout of a cluster, also after the first member has failed. Thread-compatible.
class LayoutFinder {
 public:
  LayoutFinder(const HostPort& seed, OpenConnection open, ReadLayout read = ReadBackupLayout)
      : seed_(seed), members_{seed}, open_(std::move(open)), read_(read) {}

  absl::StatusOr<Layout> Ask();
  // The node that has answered last.
  const HostPort& member() const { return members_.front(); }

 private:
  HostPort seed_;
  std::vector<HostPort> members_;
  OpenConnection open_;
  ReadLayout read_;
};

// A layout as a table for routing keys.
struct Routes {
  static constexpr int kNobody = -1;
  explicit Routes(const Layout& layout);

  bool clustered;
  std::vector<HostPort> primaries;
  std::vector<HostPort> replicas;
  std::array<int, slots::kSlotCount> owner = {};  // An index of `primaries`, or kNobody.
};

Layout LayoutOfOneServer(const HostPort& server);

// The server in a MOVED or ASK reply of `asked`. Absent for another error.
std::optional<HostPort> ServerIn(const std::string& error, const HostPort& asked);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESP_LAYOUT_H_
