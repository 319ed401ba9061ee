// The ValueType of JSON documents, which files call ReJSON-RL.
//
// A stored document is one string item. Version 3 has JSON text, and version 4 has CBOR. Redis 8.8
// writes 4. slotmesh reads both and writes 3, which RedisJSON and valkey-json load.
#ifndef SLOTMESH_NODE_JSON_JSON_TYPE_H_
#define SLOTMESH_NODE_JSON_JSON_TYPE_H_

#include "node/types/extension_type.h"

namespace slotmesh::node {

const ExtensionType& JsonType();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_JSON_JSON_TYPE_H_
