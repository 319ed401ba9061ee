// Functions whose results have the same bits on every machine, which libm does not promise. They
// use only operations that IEEE 754 rounds exactly, and the build forbids contracting them. Pure.
#ifndef SLOTMESH_NODE_SKETCHES_PORTABLE_MATH_H_
#define SLOTMESH_NODE_SKETCHES_PORTABLE_MATH_H_

#include <cstdint>

namespace slotmesh::node {

// The natural logarithm, within one unit in the last place. REQUIRES: x is positive and finite.
double PortableLog(double x);

inline double PortablePower(double base, uint64_t exponent) {
  double power = 1;
  for (; exponent > 0; exponent /= 2, base *= base) {
    if (exponent % 2 == 1) power *= base;
  }
  return power;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_PORTABLE_MATH_H_
