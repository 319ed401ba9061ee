#include "node/sketches/count_min.h"

#include <cstdint>
#include <string>

#include "gtest/gtest.h"
#include "node/sketches/testing/sketch_helpers.h"

namespace slotmesh::node {
namespace {

TEST(CountMinTest, EstimatesAreNeverLowAndRarelyBeyondTheError) {
  const auto sketch = *CountMin::Create(CountMin::ShapeFor(0.002, 0.01), AdmitAll);
  const auto count = [](int item) -> uint64_t { return 100'000 / item; };
  for (int item = 1; item <= 5000; ++item) sketch->Add(std::to_string(item), count(item));
  int beyond = 0;
  for (int item = 1; item <= 5000; ++item) {
    const uint64_t estimate = sketch->Count(std::to_string(item));
    ASSERT_GE(estimate, count(item));
    beyond += estimate - count(item) > sketch->total() / 500;
  }
  EXPECT_LE(beyond, 50);
}

}  // namespace
}  // namespace slotmesh::node
