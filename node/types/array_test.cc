#include "node/types/array.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "node/codec/rdb_writer.h"
#include "node/types/array_double.h"

namespace slotmesh::node {
namespace {

using Elements = std::map<uint64_t, std::string>;
using ArrayPtr = std::unique_ptr<Array>;

constexpr uint64_t kLast = Array::kIndexMax;

Elements ElementsOf(const Array& array, uint64_t first = 0, uint64_t last = kLast) {
  Elements elements;
  array.Walk(first, last, [&](uint64_t index, std::string_view text) {
    EXPECT_TRUE(elements.emplace(index, text).second);
    return true;
  });
  return elements;
}

std::string TextAt(const Array& array, uint64_t index) {
  ArrayText scratch;
  return std::string(array.Get(index, scratch).value_or("(none)"));
}

std::string SerialisedArray(const Array& array, size_t part_bytes = SIZE_MAX) {
  std::string out;
  RdbWriter writer(&out);
  SerialPlace place;
  while (!array.type()->SerialisePart(array, &place, part_bytes, writer)) continue;
  return out;
}

ArrayPtr LoadedArray(std::string_view bytes) {
  RdbReader reader(bytes);
  const absl::StatusOr<Object*> loaded = LoadArray(reader);
  return ArrayPtr(loaded.ok() ? static_cast<Array*>(*loaded) : nullptr);
}

ArrayPtr LoadHex(const char* hex) { return LoadedArray(absl::HexStringToBytes(hex)); }

TEST(ArrayTest, TextsOfAllKindsComeBackAsTheyWere) {
  const std::vector<std::string> texts = {"",
                                          "x",
                                          "1234567",
                                          "seven77",
                                          "eight888",
                                          "0",
                                          "-0",
                                          "007",
                                          "-1",
                                          "2305843009213693951",
                                          "2305843009213693952",
                                          "-2305843009213693952",
                                          "-2305843009213693953",
                                          "9223372036854775807",
                                          "1.5",
                                          std::string(7, '\0'),
                                          std::string(300, 'x')};
  Array array;
  for (size_t i = 0; i < texts.size(); ++i) EXPECT_TRUE(array.Set(i, texts[i]));
  for (size_t i = 0; i < texts.size(); ++i) EXPECT_EQ(TextAt(array, i), texts[i]);
  const ArrayPtr copy(array.Copy());
  const ArrayPtr loaded = LoadedArray(SerialisedArray(array));
  ASSERT_NE(loaded, nullptr);
  EXPECT_EQ(ElementsOf(*copy), ElementsOf(array));
  EXPECT_EQ(ElementsOf(*loaded), ElementsOf(array));
}

TEST(ArrayTest, BothEndsOfTheIndicesCanBeUsed) {
  Array array;
  EXPECT_EQ(array.length(), 0u);
  array.Set(kLast, "last");
  array.Set(0, "first");
  EXPECT_EQ(array.length(), UINT64_MAX);
  EXPECT_EQ(ElementsOf(array), (Elements{{0, "first"}, {kLast, "last"}}));
  EXPECT_EQ(ElementsOf(array, kLast, kLast), (Elements{{kLast, "last"}}));
  EXPECT_EQ(array.DeleteRange(kLast, 1), 1u);
  EXPECT_EQ(array.length(), 1u);
}

// What array and model have, wherever the elements are: in a row, spread, far apart.
TEST(ArrayTest, DoesWhatAMapDoes) {
  for (uint32_t seed = 0; seed < 200; ++seed) {
    SCOPED_TRACE(testing::Message() << "seed=" << seed);
    std::mt19937_64 random(seed);
    const uint64_t width = uint64_t{1} << (random() % 64);
    const uint64_t base = random() % 2 == 0 ? 0 : kLast - width + 1;
    const auto index = [&] { return base + random() % width; };
    Array array;
    Elements model;
    for (int step = 0; step < 600; ++step) {
      const uint64_t at = index();
      const uint64_t action = random() % 40;
      if (action == 0) {
        const uint64_t other = index();
        const auto begin = model.lower_bound(std::min(at, other));
        const auto end = model.upper_bound(std::max(at, other));
        EXPECT_EQ(array.DeleteRange(at, other), static_cast<uint64_t>(std::distance(begin, end)));
        model.erase(begin, end);
      } else if (action < 10) {
        EXPECT_EQ(array.Delete(at), model.erase(at) == 1);
      } else {
        const std::string text(random() % 12, 'x');
        EXPECT_EQ(array.Set(at, text), !model.contains(at));
        model[at] = text;
      }
      ASSERT_EQ(array.count(), model.size());
      ASSERT_EQ(array.length(), model.empty() ? 0 : model.rbegin()->first + 1);
    }
    array.CheckInvariants();
    EXPECT_EQ(ElementsOf(array), model);
    const uint64_t from = index();
    const uint64_t to = index();
    EXPECT_EQ(ElementsOf(array, from, to), Elements(model.lower_bound(std::min(from, to)),
                                                    model.upper_bound(std::max(from, to))));
  }
}

TEST(ArrayTest, WalkGoesBackwardsAndStops) {
  Array array;
  for (const uint64_t index : {1, 5000, 5001, 90000}) array.Set(index, "x");
  std::vector<uint64_t> seen;
  array.Walk(90000, 2, [&](uint64_t index, std::string_view) {
    seen.push_back(index);
    return index != 5000;
  });
  EXPECT_EQ(seen, (std::vector<uint64_t>{90000, 5001, 5000}));
}

TEST(ArrayTest, MemoryIsWhatElementsNeedAndNotWhereTheyAre) {
  const auto bytes_each = [](uint64_t step) {
    Array array;
    for (uint64_t i = 0; i < 10'000; ++i) array.Set(i * step, "short");
    return array.MemoryUsage() / 10'000;
  };
  EXPECT_LT(bytes_each(1), 10u);
  EXPECT_LT(bytes_each(3), 20u);
  EXPECT_LT(bytes_each(1000), 35u);
  EXPECT_LT(bytes_each(1'000'000), 60u);
}

TEST(ArrayTest, MostOfASliceGivesItsMemoryBackWhenItGoes) {
  Array array;
  for (uint64_t i = 0; i < 4096; ++i) array.Set(i, "x");
  array.DeleteRange(10, 4000);
  EXPECT_LT(array.MemoryUsage(), 5000u);
  array.CheckInvariants();
}

// --- The cursor ---

TEST(ArrayTest, InsertGoesOnWhereTheCursorIs) {
  Array array;
  EXPECT_TRUE(array.Insert({"a", "b"}));
  array.Seek(10);
  EXPECT_TRUE(array.Insert({"c"}));
  EXPECT_EQ(array.next(), 11u);
  EXPECT_EQ(ElementsOf(array), (Elements{{0, "a"}, {1, "b"}, {10, "c"}}));
}

TEST(ArrayTest, InsertDoesNothingWithoutIndicesLeft) {
  Array array;
  array.Seek(kLast);
  EXPECT_FALSE(array.Insert({"a", "b"}));
  EXPECT_TRUE(array.empty());
  EXPECT_TRUE(array.Insert({"a"}));
  EXPECT_EQ(array.next(), UINT64_MAX);
  EXPECT_FALSE(array.Insert({"b"}));
}

TEST(ArrayTest, ARingOverwritesItsOldest) {
  Array array;
  array.InsertIntoRing(3, {"a", "b", "c", "d", "e"});
  EXPECT_EQ(ElementsOf(array), (Elements{{0, "d"}, {1, "e"}, {2, "c"}}));
  EXPECT_EQ(array.next(), 2u);
  EXPECT_EQ(array.IndexInserted(0, array.length()), 1u);
  EXPECT_EQ(array.IndexInserted(2, array.length()), 2u);
}

TEST(ArrayTest, ARingOfAnotherSizeKeepsItsNewestInOrder) {
  Array array;
  array.InsertIntoRing(3, {"a", "b", "c", "d"});
  array.InsertIntoRing(5, {"e"});
  EXPECT_EQ(ElementsOf(array), (Elements{{0, "b"}, {1, "c"}, {2, "d"}, {3, "e"}}));
  array.InsertIntoRing(2, {"f"});
  EXPECT_EQ(ElementsOf(array), (Elements{{0, "f"}, {1, "e"}}));
  array.CheckInvariants();
}

TEST(ArrayTest, ABecomingRingStopsAtAHole) {
  Array array;
  for (const uint64_t index : {7, 10, 11}) array.Set(index, std::to_string(index));
  array.InsertIntoRing(5, {"x"});
  EXPECT_EQ(ElementsOf(array), (Elements{{0, "10"}, {1, "11"}, {2, "x"}}));
}

// --- Files ---

TEST(ArrayTest, ReadsWhatRedisWrites) {
  // ARSET k 0 x 300 1.5 abcdefgh; ARSET k 18446744073709551614 12; ARSEEK k 7
  const ArrayPtr array = LoadHex(
      "0501060003017801012c0100000000000002020000000000"
      "00f83f03000861626364656667688"
      "1fffffffffffffffe010c00000000000000");
  ASSERT_NE(array, nullptr);
  EXPECT_EQ(array->next(), 7u);
  EXPECT_EQ(ElementsOf(*array),
            (Elements{{0, "x"}, {1, "300"}, {2, "1.5"}, {3, "abcdefgh"}, {kLast, "12"}}));
}

TEST(ArrayTest, DoublesHaveTheTextThatRedisGivesThem) {
  EXPECT_EQ(ArrayDoubleText(2), "2.0");
  EXPECT_EQ(ArrayDoubleText(-0.0), "-0.0");
  EXPECT_EQ(ArrayDoubleText(-1234567.25), "-1234567.25");
  EXPECT_EQ(ArrayDoubleText(0.001), "0.001");
  EXPECT_EQ(ArrayDoubleText(1e-7), "1e-7");
  EXPECT_EQ(ArrayDoubleText(1e18), "1000000000000000000.0");
  EXPECT_EQ(ArrayDoubleText(1e20), "1e+20");
  EXPECT_EQ(ArrayDoubleText(9999999999999996e6), "9999999999999996000000.0");
  EXPECT_EQ(ArrayDoubleText(123456789.12299997), "1.2345678912299997e+8");
  EXPECT_EQ(ArrayDoubleText(-HUGE_VAL), "-inf");
}

TEST(ArrayTest, PartsAreTheSameBytesAndCanBeLoadedAsTheyCome) {
  Array array;
  for (uint64_t i = 0; i < 1000; ++i) array.Set(i * i * i, std::string(i % 40, 'x'));
  array.Seek(77);
  EXPECT_EQ(SerialisedArray(array, 100), SerialisedArray(array));
  const std::unique_ptr<ValueLoader> loader = NewArrayLoader();
  SerialPlace place;
  for (bool whole = false; !whole;) {
    std::string part;
    RdbWriter writer(&part);
    whole = array.type()->SerialisePart(array, &place, 100, writer);
    EXPECT_LT(part.size(), 200u);
    RdbReader reader(part);
    ASSERT_TRUE(loader->Add(reader));
  }
  ASSERT_TRUE(loader->complete());
  const ArrayPtr loaded(static_cast<Array*>(loader->Release()));
  EXPECT_EQ(ElementsOf(*loaded), ElementsOf(array));
  EXPECT_EQ(loaded->next(), 77u);
}

TEST(ArrayTest, MalformedBodiesAreRefused) {
  EXPECT_NE(LoadHex("010000030178"), nullptr);
  EXPECT_EQ(LoadHex(""), nullptr);
  EXPECT_EQ(LoadHex("0000"), nullptr) << "no element";
  EXPECT_EQ(LoadHex("020000030178"), nullptr) << "one is missing";
  EXPECT_EQ(LoadHex("010200030178"), nullptr) << "two cursors";
  EXPECT_EQ(LoadHex("010000040178"), nullptr) << "an unknown kind of text";
  EXPECT_EQ(LoadHex("010081ffffffffffffffff030178"), nullptr) << "an index beyond the last";
  EXPECT_EQ(LoadHex("010181ffffffffffffffff00030178"), nullptr) << "a cursor there";
}

}  // namespace
}  // namespace slotmesh::node
