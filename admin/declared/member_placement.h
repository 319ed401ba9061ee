// Chooses which member joins which shard of a declared cluster.
//
// The candidates are the spares, and the surplus members of shards that have more copies than
// declared. A shard gives up a member only while all that stay in it have its data. Each choice
// keeps a shard's copies on different machines, then in different zones, where it can.
//
// Pure functions. Each returns nothing if it has no work to do.
#ifndef SLOTMESH_ADMIN_DECLARED_MEMBER_PLACEMENT_H_
#define SLOTMESH_ADMIN_DECLARED_MEMBER_PLACEMENT_H_

#include <optional>

#include "admin/declared/declaration.h"
#include "admin/declared/layout_step.h"
#include "admin/declared/roster.h"

namespace slotmesh::admin {

// Adds a copy to a serving shard that has fewer staying members than declared.
std::optional<LayoutStep> FillShard(const Declaration& declared, const Roster& roster);

// Builds new shards if there are enough candidates for one.
std::optional<LayoutStep> BuildShards(const Declaration& declared, const Roster& roster);

// Makes a spare an extra replica of the smallest shard.
std::optional<LayoutStep> PlaceSpare(const Roster& roster);

// Begins an exchange that separates the copies of a shard without slots: one of its members joins
// the other shard. FillShard() or BuildShards() then takes that shard's surplus member.
std::optional<LayoutStep> SeparateNewShard(const ClusterView& view, const Roster& roster);
// Promotes a staying replica that has the shard's data, or waits for one.
LayoutStep HandOver(const Group& group);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DECLARED_MEMBER_PLACEMENT_H_
