#include "node/data/element_pack.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <random>
#include <string>
#include <vector>

#include "node/data/listpack.h"

namespace slotmesh::node {
namespace {

using Element = ElementPack::Element;

std::vector<std::string> ElementsOf(const ElementPack& pack) {
  pack.CheckInvariants();
  std::vector<std::string> texts;
  ListpackText scratch;
  for (ElementPack::Position at = pack.begin(); at != pack.end();)
    texts.emplace_back(ElementPack::Read(at, scratch));
  return texts;
}

// Texts on both sides of each bound between two sizes of an integer or of a length.
std::vector<std::string> BoundaryTexts() {
  std::vector<std::string> texts = {"-0", "01", "+1", "1 ", "\1", "\xff", "-", "ab", "bb"};
  for (int bits = 0; bits < 63; ++bits) {
    const int64_t bound = int64_t{1} << bits;
    for (const int64_t number : {bound - 1, bound, -bound, -bound - 1})
      texts.push_back(std::to_string(number));
  }
  texts.insert(texts.end(), {"9223372036854775807", "9223372036854775808", "-9223372036854775808"});
  for (size_t length = 0; length < 70; ++length) texts.emplace_back(length, 'A' + length % 26);
  for (const size_t length : {127, 128, 4096, 16383, 16384}) texts.emplace_back(length, 'x');
  return texts;
}

TEST(ElementPack, BehavesLikeAVectorOfStrings) {
  const std::vector<std::string> texts = BoundaryTexts();
  std::mt19937 random(1);
  ElementPack pack;
  std::vector<std::string> model;
  for (int step = 0; step < 10'000; ++step) {
    const std::string& text = texts[random() % texts.size()];
    const auto index = static_cast<uint32_t>(std::ranges::find(model, text) - model.begin());
    const ElementPack::Match match = pack.Find(Element(text));
    ASSERT_EQ(match.at, index == model.size() ? nullptr : ElementPack::Skip(pack.begin(), index));
    if (match.at == nullptr) {
      pack.Append(Element(text));
      model.push_back(text);
    } else if (random() % 2 == 0) {
      ASSERT_EQ(match.index, index);
      model[index] = texts[random() % texts.size()];
      pack.Replace(match.at, Element(model[index]));
    } else {
      pack.Splice(match.at, static_cast<uint32_t>(model.size() - index), {});
      model.resize(index);
    }
    ASSERT_EQ(ElementsOf(pack), model);
  }
  EXPECT_EQ(ElementsOf(ElementPack(pack)), model);
}

TEST(ElementPack, ConvertsEachElementFromAndToTheSameListpackBytes) {
  for (const std::string& text : BoundaryTexts()) {
    const ListpackItem item(text);
    ASSERT_LE(Element(text).size(), item.EncodedSize()) << text;
    const Listpack listpack({&item, 1});
    ElementPack::Builder builder(item.EncodedSize());
    ASSERT_EQ(builder.AddFromListpack(listpack.First()), listpack.end());
    const ElementPack pack = builder.Finish();
    ASSERT_EQ(pack.Find(Element(text)).at, pack.begin()) << text;
    std::vector<uint8_t> bytes(item.EncodedSize());
    ElementPack::Position at = pack.begin();
    ElementPack::CopyToListpack(at, bytes.data());
    ASSERT_EQ(at, pack.end());
    ASSERT_EQ(bytes, std::vector<uint8_t>(listpack.First(), listpack.end()));
  }
}

TEST(ElementPack, ChangesItsHeaderInBothDirections) {
  ElementPack pack;
  pack.Append(Element(std::string_view()));
  pack.Append(Element(std::string_view("last")));
  for (int step = -300; step <= 300; ++step) {
    const std::string first(300 - std::abs(step), 'v');
    pack.Replace(pack.begin(), Element(first));
    ASSERT_EQ(ElementsOf(pack), (std::vector<std::string>{first, "last"}));
  }
}

TEST(ElementPack, IdsAndTimesTakeFewBytes) {
  EXPECT_EQ(Element(std::string_view("999999999")).size(), 4U);
  EXPECT_EQ(Element(std::string_view("1800000000")).size(), 5U);
  EXPECT_EQ(Element(std::string_view("1800000000000")).size(), 6U);
}

}  // namespace
}  // namespace slotmesh::node
