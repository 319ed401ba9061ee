#include "node/sketches/modulus.h"

#include <algorithm>
#include <cstdint>
#include <random>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

TEST(ModulusTest, EqualsTheRemainder) {
  std::mt19937_64 random(1);
  for (int i = 0; i < 10'000; ++i) {
    const uint64_t divisor = std::max<uint64_t>(random() >> i % 64, 1);
    for (const uint64_t value : {random(), divisor, divisor - 1, UINT64_MAX}) {
      ASSERT_EQ(Modulus(divisor).Reduce(value), value % divisor) << divisor;
    }
  }
}

}  // namespace
}  // namespace slotmesh::node
