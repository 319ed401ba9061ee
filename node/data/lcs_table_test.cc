#include "node/data/lcs_table.h"

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

TEST(LcsTableTest, EqualsTheTableOfLengths) {
  std::mt19937_64 random(1);
  for (int round = 0; round < 400; ++round) {
    const uint64_t alphabet = uint64_t{1} << (round % 9);
    const auto draw = [&] {
      std::string text(random() % 8 == 0 ? random() % 4 * 64 : random() % 200, '\0');
      for (char& byte : text) byte = static_cast<char>(255 - random() % alphabet);
      return text;
    };
    const std::string a = draw();
    const std::string b = draw();
    const LcsTable table(a, b);
    std::vector lengths(a.size() + 1, std::vector<size_t>(b.size() + 1));
    for (size_t i = 1; i <= a.size(); ++i) {
      for (size_t j = 1; j <= b.size(); ++j) {
        lengths[i][j] = a[i - 1] == b[j - 1] ? lengths[i - 1][j - 1] + 1
                                             : std::max(lengths[i - 1][j], lengths[i][j - 1]);
        ASSERT_EQ(table.NeedsLastOfB(i, j), lengths[i][j] > lengths[i][j - 1]) << round;
      }
    }
    ASSERT_EQ(table.Length(), lengths[a.size()][b.size()]) << round;
  }
}

}  // namespace
}  // namespace slotmesh::node
