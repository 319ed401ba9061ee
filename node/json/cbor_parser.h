// Parses the CBOR (RFC 8949) in which Redis 8.8 stores a document: items of definite length, and
// the little-endian typed arrays of RFC 8746. Pure.
#ifndef SLOTMESH_NODE_JSON_CBOR_PARSER_H_
#define SLOTMESH_NODE_JSON_CBOR_PARSER_H_

#include <optional>
#include <string_view>

#include "node/json/value.h"

namespace slotmesh::node::json {

// Returns nothing if the bytes are malformed, are too deep, or hold what JSON cannot.
std::optional<Value> ParseCbor(std::string_view bytes);

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_CBOR_PARSER_H_
