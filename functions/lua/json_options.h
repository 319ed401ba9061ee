// What scripts set of the JSON library. It holds for all later scripts, as with lua-cjson.
#ifndef SLOTMESH_FUNCTIONS_LUA_JSON_OPTIONS_H_
#define SLOTMESH_FUNCTIONS_LUA_JSON_OPTIONS_H_

#include <cstdint>

namespace slotmesh::functions::lua {

// A table is encoded as an array, even if it is empty, if its metatable sets this field.
inline constexpr char kJsonArrayMark[] = "__is_cjson_array";

struct JsonOptions {
  static constexpr int kPrecisionMax = 14;
  enum class InvalidNumbers : uint8_t { kRefuse, kWrite, kNull };

  bool sparse_convert = false;  // Very sparse arrays become objects, not errors.
  int sparse_ratio = 2;         // Sparse is what has more than this times as many places as items.
                                // 0: nothing is.
  int sparse_safe = 10;         // Arrays up to this size are never too sparse.
  int encode_depth_max = 1000;
  int decode_depth_max = 1000;
  int precision = kPrecisionMax;  // Digits of numbers.
  InvalidNumbers encode_invalid = InvalidNumbers::kRefuse;
  bool decode_invalid = true;  // Numbers that JSON has not are read: NaN, 0x10, 01.
  bool keep_buffer = true;     // Without effect.
  bool marks_arrays = false;   // Decoded arrays get a metatable with kJsonArrayMark.
};

}  // namespace slotmesh::functions::lua

#endif  // SLOTMESH_FUNCTIONS_LUA_JSON_OPTIONS_H_
