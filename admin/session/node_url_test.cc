#include "admin/session/node_url.h"

#include <random>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

// "NODES USER PASSWORD TLS", or the error.
std::string UrlsRead(std::string nodes) {
  const absl::StatusOr<UrlAccess> access = ReplaceUrls({&nodes});
  if (!access.ok()) return access.status().ToString();
  return absl::StrCat(nodes, " ", access->user, " ", access->password, access->tls ? " tls" : "");
}

TEST(NodeUrlTest, ReadsTheFormsOfClients) {
  EXPECT_EQ(UrlsRead("redis://db"), "db:6379  ");
  EXPECT_EQ(UrlsRead("valkey://pw@db:1/"), "db:1  pw");
  EXPECT_EQ(UrlsRead("REDISS://:p/w@:+@[::1]:1/0"), "[::1]:1  p/w@:+ tls");
  EXPECT_EQ(UrlsRead("valkeys://a:1 rediss://u%3a:p%2C@b:2,7000"), "a:1,b:2,7000 u: p, tls");
}

TEST(NodeUrlTest, RefusesWithoutQuoting) {
  for (const char* const url :
       {"http://u:hush@a", "redis://u:hush", "redis://hush@", "redis://hush%2@a",
        "redis://hush,x@a", "redis://hush@a/1", "redis://a?password=hush", "redis://hush@a:65536",
        "redis://hush@a,redis://x@b", "redis://hush@a,rediss://b"}) {
    EXPECT_THAT(UrlsRead(url), testing::StartsWith("INVALID_ARGUMENT")) << url;
    EXPECT_THAT(UrlsRead(url), testing::Not(testing::HasSubstr("hush")));
  }
}

TEST(NodeUrlTest, AMessageLosesOnlyTheLogins) {
  EXPECT_EQ(WithoutUrlLogins("'Rediss://u:p@ss@h:1' redis://h  +@all s3://b/a@b"),
            "'Rediss://...@h:1' redis://h  +@all s3://b/a@b");
}

TEST(NodeUrlTest, ARandomPasswordSurvivesEncodingAndNeverBecomesAnAddress) {
  const std::string alphabet("a1f%@:/?#[], \xff\0", 15);
  std::mt19937 random(1);
  for (int round = 0; round < 20'000; ++round) {
    std::string password, encoded;
    while (random() % 6 != 0) password += alphabet[random() % alphabet.size()];
    for (const unsigned char byte : password) absl::StrAppendFormat(&encoded, "%%%02x", byte);
    ASSERT_EQ(UrlsRead(absl::StrCat("redis://u:", encoded, "@db:1")), "db:1 u " + password);
    std::string raw = absl::StrCat("redis://", password, "@db:1");
    ASSERT_TRUE(!ReplaceUrls({&raw}).ok() || raw == "db:1") << encoded;
  }
}

}  // namespace
}  // namespace slotmesh::admin
