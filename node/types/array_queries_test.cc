// Sums, bits and searches over the elements of a range.
#include <gtest/gtest.h>

#include "node/types/array_numbers.h"
#include "node/types/array_search.h"

namespace slotmesh::node {
namespace {

constexpr uint64_t kLastIndex = Array::kIndexMax;

void Fill(Array& array, absl::Span<const std::string_view> texts) {
  ASSERT_TRUE(array.Insert(texts));
}

std::vector<uint64_t> Found(const Array& array, std::vector<TextPredicate> predicates,
                            const ArraySearch::Options& options = {}) {
  absl::StatusOr<ArraySearch> search = ArraySearch::New(std::move(predicates), options);
  EXPECT_TRUE(search.ok());
  return search->Run(array, 0, kLastIndex).value();
}

TEST(ArrayNumbersTest, IntegersFoldAlsoBeyondTheRangeOfInt64) {
  constexpr int64_t kLarge = int64_t{1} << 60;
  Array array;
  array.Set(0, "-7");
  for (uint64_t index = 1; index <= 16; ++index) array.Set(index, std::to_string(kLarge));
  EXPECT_EQ(FoldNumbers(array, 0, 2, NumberFold::kSum), 2.0L * kLarge - 7);
  EXPECT_EQ(FoldNumbers(array, 0, 2, NumberFold::kLeast), -7);
  EXPECT_EQ(FoldNumbers(array, 2, 0, NumberFold::kGreatest), kLarge);
  EXPECT_EQ(FoldNumbers(array, 1, 16, NumberFold::kSum), 16.0L * kLarge);
  EXPECT_EQ(FoldNumbers(array, 17, 20, NumberFold::kSum), std::nullopt);
}

TEST(ArrayNumbersTest, TextsThatAreNoNumbersArePassedOver) {
  Array array;
  Fill(array, {"1", "x", "2.5", "", "0x10", "nan"});
  EXPECT_EQ(FoldNumbers(array, 0, kLastIndex, NumberFold::kSum), 19.5L);
  EXPECT_EQ(FoldNumbers(array, 0, kLastIndex, NumberFold::kLeast), 1.0L);
  EXPECT_EQ(FoldNumbers(array, kLastIndex, 0, NumberFold::kGreatest), 16.0L);
  EXPECT_EQ(FoldNumbers(array, 1, 1, NumberFold::kSum), std::nullopt);
}

TEST(ArrayNumbersTest, BitsAreThoseOfWholeParts) {
  Array array;
  Fill(array, {"7", "-2.9", "1e30", "9223372036854775808", "12"});
  EXPECT_EQ(FoldBits(array, 0, kLastIndex, BitFold::kAnd), 4);
  EXPECT_EQ(FoldBits(array, 0, 1, BitFold::kOr), -1);
  EXPECT_EQ(FoldBits(array, 0, kLastIndex, BitFold::kXor), 7 ^ -2 ^ 12);
  EXPECT_EQ(FoldBits(array, 2, 3, BitFold::kOr), std::nullopt);
}

TEST(ArraySearchTest, OneOrAllPredicatesHaveToBeTrue) {
  using Kind = TextPredicate::Kind;
  Array array;
  Fill(array, {"hello world", "Hello", "hallo", "world"});
  const std::vector<TextPredicate> both = {{Kind::kHas, "llo"}, {Kind::kExpression, "world$"}};
  EXPECT_EQ(Found(array, both), (std::vector<uint64_t>{0, 1, 2, 3}));
  EXPECT_EQ(Found(array, both, {.all = true}), (std::vector<uint64_t>{0}));
  EXPECT_EQ(Found(array, both, {.limit = 2}), (std::vector<uint64_t>{0, 1}));
  EXPECT_EQ(Found(array, {{Kind::kGlob, "h?llo"}}), (std::vector<uint64_t>{2}));
}

TEST(ArraySearchTest, CaseCanBeIgnoredByEachKind) {
  using Kind = TextPredicate::Kind;
  Array array;
  Fill(array, {"Hello"});
  for (const TextPredicate& predicate : {TextPredicate{Kind::kEqual, "hELLO"},
                                         {Kind::kHas, "ELL"},
                                         {Kind::kGlob, "H*O"},
                                         {Kind::kExpression, "^HE"}}) {
    EXPECT_TRUE(Found(array, {predicate}).empty());
    EXPECT_EQ(Found(array, {predicate}, {.ignore_case = true}).size(), 1u);
  }
}

TEST(ArraySearchTest, GivesUpWithAnExpressionThatTakesTooLong) {
  Array array;
  const std::string text(1000, 'a');
  Fill(array, {text});
  absl::StatusOr<ArraySearch> search =
      ArraySearch::New({{TextPredicate::Kind::kExpression, "(a+)+b"}}, {});
  ASSERT_TRUE(search.ok());
  EXPECT_EQ(search->Run(array, 0, kLastIndex), std::nullopt);
}

}  // namespace
}  // namespace slotmesh::node
