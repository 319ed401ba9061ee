// The rules of every promotion: which replica may become its shard's primary, and the in-sync set
// with which it starts (SAFETY 13 and 36). Every entry that changes a shard's primary is made here.
//
//   function           cause                                   members that stay in async mode
//   PromoteOnFailure   the primary has died or restarted       the live replicas
//   PromoteOnRequest   the primary hands its shard over        the live ones, with that primary
//   PromoteByForce     FORCE or TAKEOVER                       none
//   PromoteWithLoss    ACCEPT-DATA-LOSS, or an empty primary   none
//   ResumePrimary      a restarted primary keeps its shard     the live replicas
//
// Synced mode has one rule for all causes. The new set keeps each member whose process has not been
// replaced, even if it seems dead. That member may hold the last copy of acknowledged writes,
// because the new primary may have just died. A new primary that is alive removes unreachable
// members itself, before it acknowledges a write (SAFETY 12). A replica from outside the set starts
// a set of its own, because its data replaces that of the members.
//
// Pure functions. Each REQUIRES that `shard` is a shard of `view`.
#ifndef SLOTMESH_NODE_CLUSTER_LINK_PROMOTION_H_
#define SLOTMESH_NODE_CLUSTER_LINK_PROMOTION_H_

#include "absl/functional/function_ref.h"
#include "slots/ledger/entry.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

// True if the caller takes that member for alive.
using SeemsAlive = absl::FunctionRef<bool(const slots::NodeId&)>;

// False if the shard is synced and this process may lack acknowledged writes (SAFETY 13), or if it
// may lack a required module.
bool MayBePromoted(const ledger::View& view, const slots::ShardInfo& shard,
                   const ledger::NodeBoot& replica);
// The same for the member's current process, and also false with cluster-replica-no-failover.
bool MayBePromotedUnasked(const ledger::View& view, const slots::ShardInfo& shard,
                          const slots::NodeInfo& replica);

// The ledger refuses the entries of these three unless MayBePromoted(view, shard, next).
ledger::PrimaryChanged PromoteOnFailure(const ledger::View& view, const slots::ShardInfo& shard,
                                        const ledger::NodeBoot& next, SeemsAlive seems_alive);
// REQUIRES: the primary has paused its writes, and `next` has all of them.
ledger::PrimaryChanged PromoteOnRequest(const ledger::View& view, const slots::ShardInfo& shard,
                                        const ledger::NodeBoot& next, SeemsAlive seems_alive);
ledger::PrimaryChanged PromoteByForce(const ledger::View& view, const slots::ShardInfo& shard,
                                      const ledger::NodeBoot& next);

// Promotes any replica. The writes that it lacks are lost.
ledger::PrimaryChanged PromoteWithLoss(const ledger::View& view, const slots::ShardInfo& shard,
                                       const ledger::NodeBoot& next);

// The entry with which the primary's new process keeps the shard.
ledger::PrimaryBooted ResumePrimary(const ledger::View& view, const slots::ShardInfo& shard,
                                    const ledger::NodeBoot& process, SeemsAlive seems_alive);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_LINK_PROMOTION_H_
