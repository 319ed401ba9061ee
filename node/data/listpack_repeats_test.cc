#include "node/data/listpack_repeats.h"

#include <random>
#include <set>
#include <string>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

TEST(HasRepeatedText, AgreesWithASet) {
  for (uint64_t seed = 0; seed < 400; ++seed) {
    std::mt19937_64 random(seed);
    const size_t stride = 1 + seed % 2;
    const size_t count = seed / 2;
    Listpack listpack;
    std::set<std::string> texts;
    for (size_t i = 0; i < count * stride; ++i) {
      const uint64_t number = random() % (count * count);
      const std::string text = (number % 2 == 0 ? "" : "m") + std::to_string(number);
      listpack.Append(std::string_view(text));
      if (i % stride == 0) texts.insert(text);
    }
    EXPECT_EQ(HasRepeatedText(listpack, stride, seed), texts.size() < count) << seed;
  }
}

}  // namespace
}  // namespace slotmesh::node
