#include "node/json/arithmetic.h"

#include <cmath>

namespace slotmesh::node::json {
namespace {

bool Overflows(int64_t a, Operation operation, int64_t b, int64_t* result) {
  if (operation == Operation::kAdd) return __builtin_add_overflow(a, b, result);
  if (operation == Operation::kMultiply) return __builtin_mul_overflow(a, b, result);
  for (*result = 1; b > 0; b /= 2) {
    if (b % 2 == 1 && __builtin_mul_overflow(*result, a, result)) return true;
    if (b > 1 && __builtin_mul_overflow(a, a, &a)) return true;
  }
  return b < 0;
}

double ComputeDouble(double a, Operation operation, double b) {
  if (operation == Operation::kPower) return std::pow(a, b);
  return operation == Operation::kAdd ? a + b : a * b;
}

}  // namespace

absl::StatusOr<Value> Compute(View a, Operation operation, View b) {
  if (a.is_int64() && b.is_int64()) {
    int64_t result = 0;
    if (!Overflows(a.integer(), operation, b.integer(), &result)) return Value::OfInteger(result);
    return absl::OutOfRangeError("numeric overflow");
  }
  const double result = ComputeDouble(a.number(), operation, b.number());
  if (!std::isfinite(result)) return absl::OutOfRangeError("result is not a number");
  return Value::OfDouble(result);
}

}  // namespace slotmesh::node::json
