// Converts the name of a whole database to and from admin.proto, for the service and its clients.
#ifndef SLOTMESH_ADMIN_RPC_WIRE_NAMES_H_
#define SLOTMESH_ADMIN_RPC_WIRE_NAMES_H_

#include "admin/rpc/admin.pb.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {

inline wire::DatabaseName ToWire(const slots::DatabaseName& name) {
  wire::DatabaseName out;
  out.set_user(name.user);
  out.set_number(name.number);
  return out;
}

inline slots::DatabaseName FromWire(const wire::DatabaseName& name) {
  return {.user = name.user(), .number = name.number()};
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RPC_WIRE_NAMES_H_
