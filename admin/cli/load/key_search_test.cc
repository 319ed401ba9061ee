#include "admin/cli/load/key_search.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

KeyLoad PrefixRow(const std::string& name, uint64_t keys, uint64_t bytes) {
  return {.name = name, .keys = keys, .bytes = bytes};
}

TEST(KeySearch, ScalesASampleToAllKeys) {
  KeySearch search({.depth = 1}, /*samples=*/100, /*rows_max=*/10);
  search.Take({.total = 1000});
  search.Take({.rows = {PrefixRow("a:", 60, 600)}, .seen = 60, .total = 1000});
  EXPECT_EQ(search.question().samples, 40);
  search.Take(
      {.rows = {PrefixRow("a:", 10, 100), PrefixRow("b:", 30, 9)}, .seen = 40, .total = 1000});
  EXPECT_TRUE(search.done() && search.sampled());
  EXPECT_EQ(search.Rows()[0].bytes, 7000);
  EXPECT_EQ(search.Rows()[1].keys, 300);
}

TEST(KeySearch, WalksASmallNodeAndLosesNoByteOfTheRowsThatItDrops) {
  KeySearch search({.depth = 1}, /*samples=*/100, /*rows_max=*/10);
  search.Take({.total = 50});
  for (uint64_t i = 1; i <= 50; ++i) {
    ASSERT_FALSE(search.done());
    search.Take({.rows = {PrefixRow(std::to_string(i), 1, i == 3 ? 1000 : 1)},
                 .seen = 1,
                 .total = 50,
                 .next = i < 50 ? std::optional(KeyCursor{.position = i}) : std::nullopt});
  }
  EXPECT_TRUE(search.done() && !search.sampled());
  KeyLoad all = search.Rest();
  for (const KeyLoad& row : search.Rows()) AddSize(row, &all);
  EXPECT_LE(search.Rows().size(), 10);
  EXPECT_LT(search.Rest().bytes, 50);
  EXPECT_EQ(all.bytes, 1049);
}

}  // namespace
}  // namespace slotmesh::admin
