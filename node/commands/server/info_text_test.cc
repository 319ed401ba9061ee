#include "node/commands/server/info_text.h"

#include <gtest/gtest.h>

#include <cmath>
#include <cstdio>
#include <limits>
#include <random>
#include <vector>

namespace slotmesh::node {
namespace {

TEST(InfoText, HumanBytesTakesTheLargestUnitThatLeavesOne) {
  EXPECT_EQ(HumanBytes(0), "0B");
  EXPECT_EQ(HumanBytes(1023), "1023B");
  EXPECT_EQ(HumanBytes(1024), "1.00K");
  EXPECT_EQ(HumanBytes(916256), "894.78K");
  EXPECT_EQ(HumanBytes(1024ull * 1024), "1.00M");
  EXPECT_EQ(HumanBytes(25276502016), "23.54G");
  EXPECT_EQ(HumanBytes(3ull << 40), "3.00T");
  EXPECT_EQ(HumanBytes(UINT64_MAX), "16384.00P");
}

TEST(InfoText, NumbersHaveTheDigitsAskedFor) {
  EXPECT_EQ(FixedPoint(1.2345, 2), "1.23");
  EXPECT_EQ(FixedPoint(0, 2), "0.00");
  EXPECT_EQ(SecondsOfMicros(1'234'567), "1.234567");
  EXPECT_EQ(SecondsOfMicros(9'044), "0.009044");
}

TEST(InfoText, AnEmptyLineStandsBetweenSectionsOnly) {
  InfoText text;
  text.Section("One");
  text.Add("a", 1);
  text.Add("b", true);
  text.Section("Two");
  text.AddBytes("c", 2048);
  text.Add("d", 0.5, 2);
  EXPECT_EQ(text.text(),
            "# One\r\na:1\r\nb:1\r\n\r\n# Two\r\nc:2048\r\nc_human:2.00K\r\nd:0.50\r\n");
}

TEST(InfoText, FixedPointWritesWhatPrintfWrites) {
  using Limits = std::numeric_limits<double>;
  std::vector<double> values = {
      -0.0, 0.125, 0.375, 2.5, 99.995, Limits::lowest(), Limits::infinity(), Limits::quiet_NaN()};
  std::mt19937_64 random(1);
  for (int i = 0; i < 2000; ++i) values.push_back(std::ldexp(random(), -(i % 90)));
  for (const double value : values) {
    for (const int digits : {0, 2, 3, 6, 17}) {
      char wanted[400];
      std::snprintf(wanted, sizeof(wanted), "%.*f", digits, value);
      ASSERT_EQ(FixedPoint(value, digits), wanted);
    }
  }
}

TEST(InfoText, KeepsEveryLineOfALongTextWithExtremeNumbers) {
  InfoText text;
  std::string wanted;
  for (int i = 0; i < 2000; ++i) {
    text.Add("low", INT64_MIN);
    text.Add("high", UINT64_MAX);
    wanted += "low:-9223372036854775808\r\nhigh:18446744073709551615\r\n";
  }
  EXPECT_EQ(text.text(), wanted);
}

}  // namespace
}  // namespace slotmesh::node
