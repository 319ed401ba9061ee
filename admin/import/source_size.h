// Estimates what a running source adds to a destination, from its INFO and some random keys.
//
// Blocks, and writes nothing. What a server denies makes the estimate lower.
#ifndef SLOTMESH_ADMIN_IMPORT_SOURCE_SIZE_H_
#define SLOTMESH_ADMIN_IMPORT_SOURCE_SIZE_H_

#include <set>

#include "admin/import/copy_side.h"
#include "admin/import/destination_room.h"
#include "admin/import/import.h"

namespace slotmesh::admin {

// Takes all slots of one primary as equally large.
void MeasureSource(const ImportOptions& options, const CopySide& source,
                   const std::set<int>& databases, DestinationRoom* room);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SOURCE_SIZE_H_
