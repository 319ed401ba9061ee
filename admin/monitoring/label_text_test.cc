#include "admin/monitoring/label_text.h"

#include <gtest/gtest.h>

namespace slotmesh::admin {
namespace {

TEST(LabelText, KeepsCharactersAndReplacesOtherBytes) {
  const std::pair<std::string_view, std::string_view> kCases[] = {
      {"", ""},
      {"WRONGTYPE", "WRONGTYPE"},
      {"caf\xc3\xa9 \xe2\x82\xac \xf0\x9f\x98\x80", "caf\xc3\xa9 \xe2\x82\xac \xf0\x9f\x98\x80"},
      {"caf\xc3", "caf\xef\xbf\xbd"},  // Cut within a character.
      {"a\xff"
       "b",
       "a\xef\xbf\xbd"
       "b"},                                                     // In no character.
      {"\xc0\xaf", "\xef\xbf\xbd\xef\xbf\xbd"},                  // Longer than it need be.
      {"\xed\xa0\x80", "\xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbd"},  // A surrogate.
      {"\xf4\x90\x80\x80", "\xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbd"},  // Past the last.
  };
  for (const auto& [text, clean] : kCases) EXPECT_EQ(LabelText(text), clean);
}

TEST(LabelText, IsCutBehindACharacter) {
  EXPECT_EQ(LabelText(std::string(1000, 'x')), std::string(kLabelTextMax, 'x'));
  std::string euros;
  for (int i = 0; i < 100; ++i) euros += "\xe2\x82\xac";
  EXPECT_EQ(LabelText(euros), euros.substr(0, kLabelTextMax / 3 * 3));
}

}  // namespace
}  // namespace slotmesh::admin
