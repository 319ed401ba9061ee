// Exact remainders by a fixed divisor without a division (Barrett reduction). Immutable.
#ifndef SLOTMESH_NODE_SKETCHES_MODULUS_H_
#define SLOTMESH_NODE_SKETCHES_MODULUS_H_

#include <algorithm>
#include <cstdint>

namespace slotmesh::node {

class Modulus {
 public:
  // REQUIRES: divisor > 0.
  explicit Modulus(uint64_t divisor) : divisor_(divisor), reciprocal_(UINT64_MAX / divisor) {}

  uint64_t divisor() const { return divisor_; }
  uint64_t Reduce(uint64_t value) const {
    // The estimated quotient is at most one too small.
    const auto quotient = static_cast<uint64_t>(__uint128_t{value} * reciprocal_ >> 64);
    const uint64_t rest = value - quotient * divisor_;
    return std::min(rest, rest - divisor_);
  }

 private:
  uint64_t divisor_;
  uint64_t reciprocal_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_MODULUS_H_
