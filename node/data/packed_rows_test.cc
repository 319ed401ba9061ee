#include "node/data/packed_rows.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <random>
#include <vector>

namespace slotmesh::node {
namespace {

template <size_t kColumns>
void CompareRowsWithAVector(uint64_t seed) {
  using Row = typename PackedRows<kColumns>::Row;
  std::mt19937_64 random(seed);
  // The cells differ in a random run of bits, and rarely in all.
  const uint64_t base = random();
  const uint64_t varying = UINT64_MAX >> random() % 64 << random() % 64;
  const auto random_row = [&] {
    Row row;
    for (uint64_t& cell : row)
      cell = base ^ (random() & (random() % 300 == 0 ? UINT64_MAX : varying));
    return row;
  };
  PackedRows<kColumns> rows;
  std::vector<Row> model;
  for (int step = 0; step < 200; ++step) {
    const auto index = static_cast<uint32_t>(random() % (model.size() + 1));
    const uint64_t action = index == model.size() ? 2 : random() % 6;
    if (action == 0) {
      const auto count =
          static_cast<uint32_t>(std::min<size_t>(random() % 4, model.size() - index));
      rows.Erase(index, count);
      model.erase(model.begin() + index, model.begin() + index + count);
    } else if (action == 1) {
      rows.Replace(index, model[index] = random_row());
    } else {
      rows.Insert(index, *model.insert(model.begin() + index, random_row()));
    }
    // The last cell of a row also tests that no other column matches.
    const uint64_t key = index < model.size() ? model[index][random() % kColumns] : random_row()[0];
    const auto found = std::ranges::find(model, key, [](const Row& row) { return row[0]; });
    ASSERT_EQ(rows.Find(key).value_or(model.size()), static_cast<size_t>(found - model.begin()));
    typename PackedRows<kColumns>::Rows all;
    PackedRows<kColumns>(rows).AppendTo(&all);
    ASSERT_TRUE(std::ranges::equal(all, model));
  }
}

TEST(PackedRows, BehavesLikeAVectorOfRows) {
  for (uint64_t seed = 0; seed < 150; ++seed) {
    SCOPED_TRACE(seed);
    CompareRowsWithAVector<1>(seed);
    CompareRowsWithAVector<2>(seed);
  }
}

TEST(PackedRows, AnIdWithAUnixTimeTakesSevenBytes) {
  PackedRows<2> rows;
  for (uint32_t i = 0; i < 100; ++i)
    rows.Insert(i, {100'000'000 + i * 8'999'999, std::bit_cast<uint64_t>(1.8e9 + i * 25'013)});
  EXPECT_EQ(rows.row_bytes(), 7U);
}

}  // namespace
}  // namespace slotmesh::node
