#include "node/json/text_parser.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <bit>
#include <cmath>
#include <random>

#include "node/json/limits.h"
#include "node/json/testing/texts.h"
#include "slots/base/strings.h"

namespace slotmesh::node::json {
namespace {

std::string Reprinted(std::string_view text) {
  const absl::StatusOr<Value> value = ParseText(text);
  return value.ok() ? TextOf(value->view()) : std::string(value.status().message());
}

TEST(JsonText, NumbersPrintAsInRedis) {
  EXPECT_EQ(Reprinted("[2.50,1E2,-0,0.0,1e15,1e+16,0.00001,1e-6,-1.5e-7,1e-400,5e-324,100.00]"),
            "[2.5,100.0,-0.0,0.0,1000000000000000.0,1e16,0.00001,1e-6,-1.5e-7,0.0,5e-324,100.0]");
  EXPECT_EQ(Reprinted("[-9223372036854775808,18446744073709551615,18446744073709551616]"),
            "[-9223372036854775808,18446744073709551615,1.8446744073709552e19]");
}

TEST(JsonText, EachFormOfADoubleHasTheSameValueAndText) {
  std::mt19937_64 random(1);
  for (int i = 0; i < 20'000; ++i) {
    const std::string decimal =
        StrCat(random() >> random() % 64, ".", random() % 100, "e-", i % 25);
    const double exact = std::strtod(decimal.c_str(), nullptr);
    ASSERT_EQ(Parsed(decimal).view().number(), exact) << decimal;
    ASSERT_EQ(Reprinted(decimal), TextOf(Value::OfDouble(exact).view()));
    const auto any = std::bit_cast<double>(random());
    if (std::isfinite(any))
      ASSERT_EQ(Parsed(TextOf(Value::OfDouble(any).view())).view().number(), any);
  }
}

TEST(JsonText, StringsKeepOnlyTheNecessaryEscapes) {
  EXPECT_EQ(Reprinted(R"("\u00fc\/\ud83d\ude00 more than eight\n\u0000\u001f\"\\")"),
            R"("ü/😀 more than eight\n\u0000\u001f\"\\")");
}

TEST(JsonText, ARepeatedNameKeepsItsPlaceAndTakesTheLastValue) {
  EXPECT_EQ(Reprinted(R"([{"a":1,"b":2,"a":[3]},4])"), R"([{"a":[3],"b":2},4])");
}

TEST(JsonText, AnErrorNamesItsCauseAndPlace) {
  using testing::HasSubstr;
  EXPECT_EQ(Reprinted("[1,\r\n x]"), "invalid JSON: Invalid value at line 2 column 2");
  EXPECT_THAT(Reprinted("\xEF\xBB\xBF{}"), HasSubstr("Byte order mark"));
  EXPECT_THAT(Reprinted("\xFF\xFE{"), HasSubstr("UTF-16"));
  EXPECT_THAT(Reprinted("[NaN]"), HasSubstr("NaN or Infinity at line 1 column 2"));
  EXPECT_THAT(Reprinted("{ // none\n}"), HasSubstr("Comment at line 1 column 3"));
  EXPECT_THAT(Reprinted("\"\xfc\""), HasSubstr("UTF-8"));
  EXPECT_THAT(Reprinted(R"({"\udc00":1})"), HasSubstr("UTF-8"));
  EXPECT_THAT(Reprinted("9e308"), HasSubstr("out of range"));
  EXPECT_THAT(Reprinted(std::string_view("1\0x", 3)), HasSubstr("column 2"));
  const std::string deepest = std::string(kDepthMax, '[') + std::string(kDepthMax, ']');
  EXPECT_EQ(Reprinted(deepest), deepest);
  EXPECT_THAT(Reprinted("[" + deepest + "]"), HasSubstr(kTooDeep));
  EXPECT_TRUE(PieceParser().Add("[" + deepest + "]", /*is_last=*/true));
}

TEST(JsonText, ALongStringIsWrittenInParts) {
  TextWriter writer;
  std::vector<uint32_t> trail;
  EXPECT_FALSE(writer.WritePart(Value::OfString(std::string(100'000, 'x')).view(), 4096, &trail));
  EXPECT_EQ(writer.text().size(), 4097);
}

TEST(JsonText, AWriterStopsAtItsLimit) {
  TextWriter writer({.indent = "0123456789"}, /*size_max=*/20);
  writer.Write(Parsed("[[[[1,2,3,4,5,6,7,8,9]]]]").view());
  EXPECT_TRUE(writer.overflowed());
  EXPECT_LT(writer.text().size(), 40);
}

}  // namespace
}  // namespace slotmesh::node::json
