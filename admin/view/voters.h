// Compares the voters in a view with those that the ledger's leader aims at. Pure functions.
#ifndef SLOTMESH_ADMIN_VIEW_VOTERS_H_
#define SLOTMESH_ADMIN_VIEW_VOTERS_H_

#include <cstddef>

#include "admin/view/cluster_view.h"

namespace slotmesh::admin {

// The number of voters, if `members` of the view's nodes may vote.
size_t WantedVoters(const ClusterView& view, size_t members);

// True if the ledger has all its voters, and if no online member would be a better one.
bool VotersHaveSettled(const ClusterView& view);

// False while the ledger's leader is new, or may lose its vote. A new leader commits no hand-over
// for a node timeout (SAFETY 6), during which the shard's writes would pause.
bool LeaderIsSteady(const ClusterView& view);

// True for a node timeout after an election, while the leader waits for its predecessor's leases to
// expire. The first leader of a ledger has no predecessor.
bool LeaderAwaitsLeases(const ClusterView& view);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_VOTERS_H_
