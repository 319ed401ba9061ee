#include "node/data/pair_pack.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "node/data/listpack.h"

namespace slotmesh::node {
namespace {

using Pairs = std::vector<std::pair<std::string, std::string>>;

Pairs PairsOf(const PairPack& pack) {
  pack.CheckInvariants();
  Pairs pairs;
  PairPack::Scratch scratch;
  PairPack::Pair pair;
  for (PairPack::Position at = pack.begin(); at != pack.end();) {
    at = PairPack::Read(at, scratch, &pair);
    pairs.emplace_back(pair.field, pair.value);
  }
  return pairs;
}

Listpack ListpackOf(const Pairs& pairs) {
  Listpack listpack;
  for (const auto& [field, value] : pairs) {
    listpack.Append(field);
    listpack.Append(value);
  }
  return listpack;
}

// Texts on both sides of each bound between two codes or two sizes of a length.
std::vector<std::string> BoundaryTexts() {
  std::vector<std::string> texts = {"0", "-0", "01", "+1", "1 ", "\1", "\xff", "-", "ab", "bb"};
  for (const int64_t bound : {int64_t{INT8_MAX}, int64_t{INT16_MAX}, int64_t{INT32_MAX}}) {
    for (const int64_t number : {bound, bound + 1, -bound - 1, -bound - 2}) {
      texts.push_back(std::to_string(number));
    }
  }
  texts.insert(texts.end(), {"9223372036854775807", "9223372036854775808", "-9223372036854775808"});
  for (const size_t length : {0, 1, 10, 11, 12, 63, 64, 127, 128, 4096, 16383, 16384}) {
    texts.emplace_back(length, 'x');
  }
  return texts;
}

TEST(PairPack, BehavesLikeAListOfPairsAndConvertsToTheSameListpack) {
  const std::vector<std::string> texts = BoundaryTexts();
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    PairPack pack;
    Pairs model;
    for (int step = 0; step < 40; ++step) {
      const std::string& field = texts[random() % texts.size()];
      const std::string& value = texts[random() % texts.size()];
      const auto known = std::find_if(model.begin(), model.end(),
                                      [&](const auto& pair) { return pair.first == field; });
      const bool is_new = known == model.end();
      ASSERT_EQ(pack.Find(field), is_new ? nullptr : pack.At(known - model.begin()));
      if (is_new) {
        ASSERT_TRUE(pack.Put(field, value));
        model.emplace_back(field, value);
      } else if (random() % 2 == 0) {
        ASSERT_FALSE(pack.Put(field, value));
        known->second = value;
      } else {
        pack.Erase(pack.Find(field));
        model.erase(known);
      }
      ASSERT_EQ(PairsOf(pack), model);
    }
    const Listpack listpack = ListpackOf(model);
    ASSERT_EQ(pack.ToListpack(), listpack.raw());
    ASSERT_EQ(PairsOf(PairPack(listpack)), model);
    ASSERT_EQ(PairsOf(PairPack(pack)), model);
  }
}

TEST(PairPack, ChangesItsHeaderInBothDirections) {
  PairPack pack;
  pack.Put("first", "");
  pack.Put("last", "pair");
  for (int step = -300; step <= 300; ++step) {
    const std::string value(300 - std::abs(step), 'v');
    pack.Put("first", value);
    ASSERT_EQ(PairsOf(pack), (Pairs{{"first", value}, {"last", "pair"}}));
  }
}

TEST(PairPack, FindsANumberThatAListpackHeldAsAString) {
  const std::string bytes(
      "\x0e\0\0\0\2\0\x82"
      "12\3\x81v\2\xff",
      14);
  ASSERT_TRUE(ListpackView::Valid(bytes, /*deep=*/true));
  const PairPack pack(ListpackView(reinterpret_cast<const uint8_t*>(bytes.data())));
  EXPECT_EQ(pack.Find("12"), pack.begin());
}

TEST(PairPack, KeepsMorePairsThanAListpackHeaderCounts) {
  Pairs pairs;
  for (int i = 0; i < 40000; ++i) pairs.emplace_back(std::to_string(i), "v");
  const Listpack listpack = ListpackOf(pairs);
  const PairPack pack(listpack);
  EXPECT_EQ(pack.count(), pairs.size());
  EXPECT_EQ(pack.ToListpack(), listpack.raw());
}

TEST(PairPack, TakesOneByteOfOverheadForAShortPair) {
  PairPack pack;
  for (int i = 0; i < 10; ++i) pack.Put("f" + std::to_string(i), "abcdefgh");
  EXPECT_EQ(pack.MemoryUsage(), 2 + 10 * (1 + 2 + 8));
}

TEST(PairPack, ConvertsTextsOfEveryShortLengthToAListpack) {
  PairPack pack;
  Pairs pairs;
  for (std::string text; text.size() < 70; text += static_cast<char>('A' + text.size())) {
    pairs.emplace_back(text, std::string(text.rbegin(), text.rend()));
    pack.Put(pairs.back().first, pairs.back().second);
  }
  EXPECT_EQ(pack.ToListpack(), ListpackOf(pairs).raw());
}

}  // namespace
}  // namespace slotmesh::node
