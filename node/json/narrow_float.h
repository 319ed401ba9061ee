// Floating-point formats below 64 bits, in which Redis keeps arrays of numbers. A document holds
// such a number as the short decimal that Redis prints for it. Pure functions.
#ifndef SLOTMESH_NODE_JSON_NARROW_FLOAT_H_
#define SLOTMESH_NODE_JSON_NARROW_FLOAT_H_

#include <optional>

#include "node/json/value.h"

namespace slotmesh::node::json {

struct FloatFormat {
  int precision;     // Bits of the significand, including the implicit one.
  int exponent_max;  // Finite numbers are below 2^exponent_max.
};
inline constexpr FloatFormat kFloat16 = {11, 16};
inline constexpr FloatFormat kBfloat16 = {8, 128};
inline constexpr FloatFormat kFloat32 = {24, 128};
inline constexpr FloatFormat kFloat64 = {53, 1024};

// Returns nothing unless the number is finite in that format.
std::optional<Value> Narrow(double number, FloatFormat format);

// A copy in which each array of nothing but numbers is narrowed, for the option FPHA. Returns
// nothing if a number is out of range.
std::optional<Value> NarrowArrays(View value, FloatFormat format);

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_NARROW_FLOAT_H_
