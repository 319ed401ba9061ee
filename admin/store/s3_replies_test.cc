#include "admin/store/s3_replies.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::backup {
namespace {

TEST(S3RepliesTest, AListingHasKeysPrefixesAndItsToken) {
  const S3Page page =
      ParseListing(
          "<?xml "
          "version='1.0'?><ListBucketResult><Prefix>p/</Prefix><IsTruncated>true</IsTruncated>"
          "<NextContinuationToken>t&amp;1</NextContinuationToken><Contents><Key>p/a</Key></"
          "Contents>"
          "<CommonPrefixes><Prefix>p/b/</Prefix></CommonPrefixes></ListBucketResult>")
          .value_or(S3Page());
  EXPECT_EQ(page.keys, (std::vector<std::string>{"p/a", "p/b/"}));
  EXPECT_EQ(page.next, "t&1");
}

TEST(S3RepliesTest, NothingElsePassesForACompleteListing) {
  for (const char* const xml :
       {"", "<html>Welcome</html>", "<ListBucketResult><Contents>",
        "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>"}) {
    EXPECT_FALSE(ParseListing(xml).has_value()) << xml;
  }
  EXPECT_EQ(ParseError("<Error><Code>SlowDown</Code><Message>m</Message></Error>").code,
            "SlowDown");
}

}  // namespace
}  // namespace slotmesh::backup
