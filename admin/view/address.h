// The address of a client port. A plain value.
#ifndef SLOTMESH_ADMIN_VIEW_ADDRESS_H_
#define SLOTMESH_ADMIN_VIEW_ADDRESS_H_

#include <cstdint>
#include <string>

namespace slotmesh::admin {

struct HostPort {
  std::string host;  // Without brackets.
  uint16_t port = 0;

  bool operator==(const HostPort&) const = default;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_ADDRESS_H_
