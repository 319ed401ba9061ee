#include "admin/cli/acl_listing.h"

#include <random>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

std::string UnwrappedAcl(const std::string& text) {
  return std::string(absl::StripTrailingAsciiWhitespace(AclFileOf(text)));
}

TEST(AclListingTest, NumbersQuotesAndPromptsGoAndLinesKeepTheirNumbers) {
  EXPECT_EQ(UnwrappedAcl(" 9) user a on\n10) user b off\n"), "user a on\nuser b off");
  EXPECT_EQ(UnwrappedAcl("db:1> ACL LIST\r\n1) \"user a ~\\\"\\xc3\\xa4\"\r\ndb:1> "),
            "\nuser a ~\"\xc3\xa4");
}

TEST(AclListingTest, AllElseReachesTheNodeUnchanged) {
  for (const char* const text : {"user a on >1)\r\n# 1) b", "1) \"user a", R"(1) "user a\nuser b")",
                                 R"(1) "a" "b")", "7", ")", "~a:>", ""})
    EXPECT_EQ(AclFileOf(text), text);
}

TEST(AclListingTest, RandomRulesSurviveQuotingAndACutLineIsNeverShortened) {
  std::mt19937 random(63);
  for (int round = 0; round < 2000; ++round) {
    std::string rules = "user a ~";
    std::string listed = "1) \"" + rules;
    for (auto left = random() % 20; left > 0; --left) {
      const int byte = '!' + static_cast<int>(random() % (256 - '!'));
      rules += static_cast<char>(byte);
      listed += byte > '~' ? absl::StrFormat("\\x%02x", byte)
                           : absl::StrFormat("%s%c", byte == '"' || byte == '\\' ? "\\" : "", byte);
    }
    ASSERT_EQ(UnwrappedAcl(listed + '"'), rules) << listed;
    const std::string cut = listed.substr(0, 4 + random() % listed.size());
    ASSERT_EQ(AclFileOf(cut), cut);
  }
}

}  // namespace
}  // namespace slotmesh::admin
