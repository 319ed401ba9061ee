// Keeps the strings of Protobuf messages valid. A receiver discards a whole message if one of its
// strings is not UTF-8.
#ifndef SLOTMESH_ADMIN_RPC_WIRE_TEXT_H_
#define SLOTMESH_ADMIN_RPC_WIRE_TEXT_H_

#include <google/protobuf/message.h>

namespace slotmesh::admin {

// Applies ValidText() to every field of the type string, also in nested messages. Returns true if
// that has changed a field.
bool MakeStringsValid(google::protobuf::Message* message);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RPC_WIRE_TEXT_H_
