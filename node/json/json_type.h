// The ValueType of JSON documents, which files call ReJSON-RL.
//
// A stored document is one string item. Version 3 has JSON text, and version 4 has CBOR. Redis 8.8
// writes 4. slotmesh reads both and writes 3, which RedisJSON and valkey-json load.
#ifndef SLOTMESH_NODE_JSON_JSON_TYPE_H_
#define SLOTMESH_NODE_JSON_JSON_TYPE_H_

#include <optional>
#include <string>
#include <string_view>

#include "node/codec/rdb_reader.h"
#include "node/types/extension_type.h"

namespace slotmesh::node {

const ExtensionType& JsonType();

// The text of a stored document, as its writer spelled it. `reader` is at a module value's type id.
// Absent for another type or encoding. The result may point into *scratch.
std::optional<std::string_view> ReadJsonText(RdbReader reader, std::string* scratch);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_JSON_JSON_TYPE_H_
