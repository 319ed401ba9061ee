// What a member makes of an operator's requests (admin/view/cluster_control.h): the ledger entry
// that a request stands for, whether the member may carry it out, and the answers to look-ups.
//
// Pure functions. The messages of their errors are ready for the operator.
#ifndef SLOTMESH_NODE_MEMBER_ADMIN_REQUESTS_H_
#define SLOTMESH_NODE_MEMBER_ADMIN_REQUESTS_H_

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/view/cluster_view.h"
#include "node/cluster/link/control_link.h"
#include "node/config/config.h"
#include "slots/ids.h"
#include "slots/ledger/entry.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

// These entries name the current process and epoch, so the ledger refuses them if either changes
// before they are committed (SAFETY 1 and 3). NOT_FOUND for an unknown member or shard.
absl::StatusOr<ledger::Change> ChangeToForget(const ClusterPicture& picture,
                                              const slots::NodeId& node);
absl::StatusOr<ledger::Change> ChangeToAssignSlots(const ClusterPicture& picture,
                                                   const slots::ShardId& shard,
                                                   const slots::SlotSet& slots);
absl::StatusOr<ledger::Change> ChangeToAssignReplica(const ClusterPicture& picture,
                                                     const slots::NodeId& node,
                                                     const slots::ShardId& shard);

// Returns true if `self` is a replica that may discard its copy, and false if it is no replica.
// FAILED_PRECONDITION if its copy may be the last one.
absl::StatusOr<bool> NeedsDetach(const ClusterPicture& picture, const slots::NodeId& self);
// FAILED_PRECONDITION unless the node is known to have neither keys nor a formed cluster.
absl::Status CheckStartOver(const admin::ClusterView& view);
// FAILED_PRECONDITION unless the node has a declared size, and its ordinal is at least the limit.
absl::Status CheckScaleDown(const Config& config, uint32_t ordinal_limit);

// A callback that passes the first error, or OK, to `done` when it has been called `calls` times.
ControlLink::Done AfterAll(size_t calls, ControlLink::Done done);

// True if the map has several members, and one of them has this bus address.
bool HasJoined(const slots::SlotMap& map, std::string_view ip, uint16_t bus_port);
// Returns nothing if `node` is zero or `self`. NOT_FOUND if it is no member.
absl::StatusOr<std::optional<slots::NodeInfo>> FindOtherMember(const slots::SlotMap& map,
                                                               const slots::NodeId& self,
                                                               const slots::NodeId& node);

// The NOT_FOUND error for a move's id.
absl::Status UnknownMove(std::string_view id);
// Calls `running_moves` only if the ledger has no outcome for the plan.
absl::StatusOr<admin::MoveState> FindMoveState(
    const ledger::View& decided, const slots::PlanId& plan,
    absl::FunctionRef<std::vector<admin::MoveState>()> running_moves);

absl::Status LibrariesAreNotShared();

// Fails unless a proposal of this node could be decided now.
absl::Status CheckCanDecide(const ClusterPicture& picture);
// Returns `picture` as it would be once the ledger has committed `change`, or the ledger's refusal.
absl::StatusOr<ClusterPicture> PictureAfter(ClusterPicture picture, const ledger::Change& change);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_ADMIN_REQUESTS_H_
