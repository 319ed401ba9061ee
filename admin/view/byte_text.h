// Formats a size for people. A pure function.
#ifndef SLOTMESH_ADMIN_VIEW_BYTE_TEXT_H_
#define SLOTMESH_ADMIN_VIEW_BYTE_TEXT_H_

#include <cstdint>
#include <string>

namespace slotmesh::admin {

std::string HumanBytes(uint64_t bytes);  // "512 B", "1.50 MB"

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_BYTE_TEXT_H_
