// The one place that learns through a client port which server has which slots. Calls block.
//
// Callers state their user's rights, and ReadLayout() chooses the request. No single request serves
// them all, because the manuals of earlier releases grant each kind of user another one.
#ifndef SLOTMESH_ADMIN_RESP_LAYOUT_H_
#define SLOTMESH_ADMIN_RESP_LAYOUT_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/records.h"
#include "admin/resp/locate.h"
#include "slots/ids.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

enum class LayoutRights : uint8_t {
  // CLUSTER SLOTS: the only request of a user who compares, also on Redis and Valkey.
  kApplication,
  // SERVERBACKUP LAYOUT: the only request of a backup user. It adds whole databases and moves.
  kBackup,
  // CLUSTER NODES: the only request that an administrator must have. It adds `self` and `members`.
  kOperator,
};

// All addresses are complete. A server outside cluster mode has all slots.
struct Layout : backup::Layout {
  // The server that has answered.
  struct Self {
    std::string id;
    uint16_t bus_port = 0;
    slots::SlotSet slots;
    size_t replicas = 0;                      // Includes those that have failed.
    std::map<slots::Slot, HostPort> leaving;  // Slots that move key by key, with their targets.
  };

  std::vector<HostPort> PrimariesWithSlots() const;
  // True for a node that has no slots and no other member, such as a fresh or a removed one.
  bool IsLone() const { return members.size() <= 1 && PrimariesWithSlots().empty(); }

  Self self = {};
  std::vector<std::string> members = {};  // Their ids.
};

// `client` leads to `asked`. With kOperator, it has the errors of Locate(), so a server outside
// cluster mode fails.
absl::StatusOr<Layout> ReadLayout(const HostPort& asked, RespClient& client, LayoutRights rights);

// Follows the layout of a cluster, also after the first member has failed. Thread-compatible.
class LayoutFinder {
 public:
  LayoutFinder(const HostPort& seed, OpenConnection open,
               LayoutRights rights = LayoutRights::kBackup)
      : seed_(seed), members_{seed}, open_(std::move(open)), rights_(rights) {}

  absl::StatusOr<Layout> Ask();
  // The node that has answered last.
  const HostPort& member() const { return members_.front(); }

 private:
  HostPort seed_;
  std::vector<HostPort> members_;
  OpenConnection open_;
  LayoutRights rights_;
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
