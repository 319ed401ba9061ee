#include "node/search/parser/vector_blob.h"

#include <cmath>
#include <cstdint>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::node::search {
namespace {

class VectorBlobTest : public testing::Test {
 protected:
  using Element = VectorOptions::Element;

  template <typename T>
  bool Append(Element element, const std::vector<T>& blob) {
    return DecodeVector({reinterpret_cast<const char*>(blob.data()), blob.size() * sizeof(T)},
                        {.element = element, .dimensions = 2}, &numbers_);
  }

  std::vector<float> numbers_ = {7};
};

TEST_F(VectorBlobTest, AppendsEachElementType) {
  EXPECT_TRUE(Append<float>(Element::kFloat32, {1.5, -2}));
  EXPECT_TRUE(Append<double>(Element::kFloat64, {0.1, 1e-300}));
  EXPECT_TRUE(Append<uint16_t>(Element::kFloat16, {0xc100, 0x7bff}));
  EXPECT_TRUE(Append<uint16_t>(Element::kFloat16, {0x0001, 0x0400}));
  EXPECT_TRUE(Append<uint16_t>(Element::kBfloat16, {0x3f80, 0xc040}));
  EXPECT_TRUE(Append<uint8_t>(Element::kInt8, {127, 255}));
  EXPECT_TRUE(Append<uint8_t>(Element::kUint8, {0, 255}));
  EXPECT_EQ(numbers_, (std::vector<float>{7, 1.5, -2, 0.1, 0, -2.5, 65504, 0x1p-24, 0x1p-14, 1, -3,
                                          127, -1, 0, 255}));
}

TEST_F(VectorBlobTest, AppendsNothingForAWrongSizeOrANumberThatIsNotFinite) {
  EXPECT_FALSE(Append<float>(Element::kFloat32, {1}));
  EXPECT_FALSE(Append<float>(Element::kFloat32, {1, 2, 3, 4}));
  EXPECT_FALSE(Append<float>(Element::kFloat32, {NAN, 1}));
  EXPECT_FALSE(Append<double>(Element::kFloat64, {1, 1e300}));
  EXPECT_FALSE(Append<uint16_t>(Element::kFloat16, {0, 0xfc00}));
  EXPECT_FALSE(Append<uint16_t>(Element::kBfloat16, {0, 0x7f80}));
  EXPECT_EQ(numbers_, std::vector<float>{7});
}

}  // namespace
}  // namespace slotmesh::node::search
