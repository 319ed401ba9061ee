#include "node/sketches/portable_math.h"

#include <cmath>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

TEST(PortableMathTest, TheLogarithmAgreesWithLibm) {
  for (double x = 1e-320; x < 1e300; x *= 1.07) ASSERT_DOUBLE_EQ(PortableLog(x), std::log(x));
  for (double x = 1e-16; x < 1; x *= 1.07) ASSERT_DOUBLE_EQ(PortableLog(1 - x), std::log(1 - x));
}

}  // namespace
}  // namespace slotmesh::node
