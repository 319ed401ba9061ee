#include "node/commands/common/text_order.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using Texts = std::vector<std::string>;

Texts Sorted(const TextOrder& order, Texts texts) {
  std::sort(texts.begin(), texts.end(),
            [&](const std::string& a, const std::string& b) { return order.IsBefore(a, b); });
  return texts;
}

TEST(TextOrderTest, IsThatOfBytesWithoutALanguage) {
  const Texts want = {"", "Z", "a", std::string("a\0b", 3), std::string("a\0c", 3), "é"};
  Texts mixed = want;
  std::reverse(mixed.begin(), mixed.end());
  EXPECT_EQ(Sorted(TextOrder("C"), mixed), want);
  EXPECT_EQ(Sorted(TextOrder("no_SUCH"), mixed), want);
}

TEST(TextOrderTest, LettersOfEitherCaseStandTogetherInEnglish) {
  const std::string folder = testing::TempDir();
  const std::string make = StrCat("localedef -i en_US -f UTF-8 ", folder, "/en_TEST 2>/dev/null");
  if (std::system(make.c_str()) != 0) GTEST_SKIP() << "no sources of locales (Debian: locales)";
  ASSERT_EQ(setenv("LOCPATH", folder.c_str(), 1), 0);
  const Texts want = {"a", "A", "b", "é", "f", "Z"};
  EXPECT_EQ(Sorted(TextOrder("en_TEST"), {"A", "Z", "a", "b", "f", "é"}), want);
  ASSERT_EQ(setenv("LC_ALL", "en_TEST", 1), 0);
  EXPECT_EQ(Sorted(TextOrder(""), {"A", "Z", "a", "b", "f", "é"}), want);
}

}  // namespace
}  // namespace slotmesh::node
