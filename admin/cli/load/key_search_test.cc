#include "admin/cli/load/key_search.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

KeyLoad PrefixRow(const std::string& name, uint64_t keys, uint64_t bytes) {
  return {.name = name, .keys = keys, .bytes = bytes};
}

// A step that has picked `count` different keys of a node with 1000.
KeyReport PickedKeys(const std::string& prefix, uint64_t count, const std::string& suffix = "") {
  KeyReport step{.seen = count, .total = 1000};
  for (uint64_t i = 0; i < count; ++i)
    step.rows.push_back(PrefixRow(StrCat(prefix, i, suffix), 1, 10));
  return step;
}

TEST(KeySearch, NeverScalesUpOneKey) {
  KeySearch search({.depth = 1, .separators = ":"}, /*samples=*/100, /*rows_max=*/10);
  search.Take({.total = 1000});
  const KeyLoad huge = PrefixRow("a:huge", 1, 1'000'000);
  const KeyLoad alone = PrefixRow("b:alone", 1, 10);
  search.Take({.rows = {huge, alone, huge, alone}, .seen = 4, .total = 1000});
  search.Take(PickedKeys("a:", 96));
  EXPECT_EQ(search.Rows().at(0).bytes, 1'009'600);
  EXPECT_EQ(search.Rows().at(1).bytes, 10);
}

TEST(KeySearch, ASampleOfTooManyPrefixesStillAddsUpToAllKeys) {
  KeySearch search({.depth = 1, .separators = ":"}, /*samples=*/100, /*rows_max=*/10);
  search.Take({.total = 1000});
  search.Take(PickedKeys("", 100, ":"));
  EXPECT_EQ(search.Rows().size(), 10);
  EXPECT_EQ(search.Rest().keys, 990);
}

TEST(KeySearch, ScalesASampleToAllKeys) {
  KeySearch search({.depth = 1, .separators = ":"}, /*samples=*/100, /*rows_max=*/10);
  search.Take({.total = 1000});
  search.Take(PickedKeys("a:", 60));
  EXPECT_EQ(search.question().samples, 40);
  search.Take(PickedKeys("a:", 10));
  search.Take(PickedKeys("b:", 30));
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
