// What a node would bring along into a cluster: its keys, their slots, its present cluster.
//
// Asked at the node's client port, before any step that joins it.
#ifndef SLOTMESH_ADMIN_SESSION_NEWCOMER_H_
#define SLOTMESH_ADMIN_SESSION_NEWCOMER_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/resp/locate.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

struct Newcomer {
  HostPort address;
  std::string id;
  std::vector<std::string> members;  // Ids of its present cluster, its own among them.
  uint64_t keys = 0;                 // In ordinary databases; 0 if this user may not see them.
  uint64_t whole_database_keys = 0;
  slots::SlotSet slots;  // That it owns.
  bool cluster_has_slots = false;
  bool shares_config =
      false;  // Its cluster has shared users or settings. False from an older release.
};
absl::StatusOr<Newcomer> InspectNewcomer(const HostPort& address, const OpenConnection& open);

// Nodes that are to form a new cluster may bring keys, each in slots of its own.
// FAILED_PRECONDITION if two have keys of one slot, or one has keys in slots that it does not own:
// it gets kClaimWithin to claim them, which a node does after it has loaded its files. Also if a
// node is named twice, or is in a formed cluster without the first node.
inline constexpr absl::Duration kClaimWithin = absl::Seconds(5);
absl::Status CheckFounders(const std::vector<HostPort>& nodes, const OpenConnection& open,
                           const std::function<void(absl::Duration)>& rest);

// A node that joins a cluster with owners for its slots has to be empty. Else FAILED_PRECONDITION
// with the number of keys, or with `accept_data_loss` they are removed. Keys of whole databases
// are never removed. `known`: ids of the cluster's members, of which it may be one already.
// With `keys_to_remove`, it stores their number there instead of removing them. Also refuses a node
// that the ledger would never let join a formed cluster.
absl::Status CheckJoiner(const HostPort& node, const OpenConnection& open,
                         const std::vector<std::string>& known, int assigned_slots,
                         bool accept_data_loss, uint64_t* keys_to_remove,
                         const std::function<void(absl::Duration)>& rest);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SESSION_NEWCOMER_H_
