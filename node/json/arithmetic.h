// Computes with JSON numbers, as RedisJSON does. Pure.
#ifndef SLOTMESH_NODE_JSON_ARITHMETIC_H_
#define SLOTMESH_NODE_JSON_ARITHMETIC_H_

#include "absl/status/statusor.h"
#include "node/json/value.h"

namespace slotmesh::node::json {

enum class Operation : uint8_t { kAdd, kMultiply, kPower };

// Two int64 give an int64, and other numbers a double. OUT_OF_RANGE if the result does not fit.
absl::StatusOr<Value> Compute(View a, Operation operation, View b);

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_ARITHMETIC_H_
