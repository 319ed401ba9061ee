// Reads a line of CLIENT LIST. Pure.
#ifndef SLOTMESH_ADMIN_LOAD_CLIENT_LINE_H_
#define SLOTMESH_ADMIN_LOAD_CLIENT_LINE_H_

#include <string_view>

#include "admin/load/reports.h"

namespace slotmesh::admin {

// A field that is missing or malformed stays empty or 0.
ClientLoad ParseClientLine(std::string_view line);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_LOAD_CLIENT_LINE_H_
