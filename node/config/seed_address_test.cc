#include "node/config/seed_address.h"

#include <string>
#include <string_view>
#include <vector>

#include "gtest/gtest.h"
#include "node/config/directives.h"

namespace slotmesh::node {
namespace {

absl::Status SetSeeds(const std::vector<std::string_view>& words, bool append, Config* config) {
  return FindDirective("cluster-seeds")->Set(words, append, config);
}

TEST(SeedAddressTest, TheBusPortIsGivenOrFollowsFromTheClientPort) {
  EXPECT_EQ(*ParseSeedAddress("db-0.db_a.svc:6379"), (SeedAddress{"db-0.db_a.svc", 16379}));
  EXPECT_EQ(*ParseSeedAddress("10.0.0.1:6379@7"), (SeedAddress{"10.0.0.1", 7}));
  EXPECT_EQ(*ParseSeedAddress("[fd00::1]:55535"), (SeedAddress{"fd00::1", 65535}));
  EXPECT_EQ(*ParseSeedAddress("a:60000@60001"), (SeedAddress{"a", 60001}));
}

TEST(SeedAddressTest, AnErrorQuotesTheWord) {
  for (const std::string word : {"db", "db:", ":6379", "db:0", "db:65536", "db:55536", "db:1@",
                                 "db:1@0", "fd00::1:6379", "[db]:1", "[]:1", "a:1,b:2", "a b:1"}) {
    const absl::Status status = ParseSeedAddress(word).status();
    EXPECT_NE(status.message().find("'" + word + "'"), absl::string_view::npos) << word;
  }
}

TEST(SeedAddressTest, LinesOfTheDirectiveAddUpAndAnEmptyWordClearsThem) {
  Config config;
  ASSERT_TRUE(SetSeeds({"a:1", "b:2"}, /*append=*/false, &config).ok());
  ASSERT_TRUE(SetSeeds({"c:3"}, /*append=*/true, &config).ok());
  EXPECT_EQ(FindDirective("cluster-seeds")->Get(config), "a:1 b:2 c:3");
  EXPECT_FALSE(SetSeeds({"d:4", "e"}, /*append=*/false, &config).ok());
  const std::vector<std::string_view> many(kSeedsMax, "f:5");
  EXPECT_FALSE(SetSeeds(many, /*append=*/true, &config).ok());
  EXPECT_EQ(config.cluster_seeds.size(), 3U);
  ASSERT_TRUE(SetSeeds({""}, /*append=*/true, &config).ok());
  EXPECT_TRUE(config.cluster_seeds.empty());
}

}  // namespace
}  // namespace slotmesh::node
