// How messages name the things that a shard owns: hash slots and whole databases.
//
// Operators never see the slot of a whole database. All functions are pure.
#ifndef SLOTMESH_ADMIN_VIEW_OWNERSHIP_TEXT_H_
#define SLOTMESH_ADMIN_VIEW_OWNERSHIP_TEXT_H_

#include <string>

#include "absl/status/status.h"
#include "admin/view/cluster_view.h"
#include "slots/slot_set.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {

// Like DescribeOwned, with names: "7 slots (0-5,9) and database 5". Long lists are cut.
std::string NameOwned(const ClusterView& view, const slots::SlotSet& slots);

absl::Status NoSuchDatabase(const slots::DatabaseName& name);
// The error of a node that has only a remembered map, which lacks the names of databases.
absl::Status DatabasesUnknown();

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_OWNERSHIP_TEXT_H_
