// JSON numbers from and to text. Pure functions.
#ifndef SLOTMESH_NODE_JSON_NUMBER_TEXT_H_
#define SLOTMESH_NODE_JSON_NUMBER_TEXT_H_

#include <cstddef>
#include <optional>
#include <string_view>

#include "node/json/value.h"

namespace slotmesh::node::json {

inline constexpr size_t kNumberTextMax = 32;

// A number without fraction or exponent is an integer if it fits 64 bits. Returns nothing if the
// number is too large for a double. REQUIRES: the text follows the grammar of a JSON number.
std::optional<Value> ParseNumber(std::string_view text);

// Writes the shortest digits that read back equal, in RedisJSON's notation: 1, 1.0, 0.00001, 1e-6,
// 1e16. Returns their size. REQUIRES: room for kNumberTextMax bytes.
size_t FormatNumber(View number, char* out);

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_NUMBER_TEXT_H_
