#include "node/search/execution/merger.h"

#include <random>
#include <string>

#include "gmock/gmock.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "node/resp/args.h"
#include "node/search/execution/testing/test_shards.h"
#include "node/search/parser/limits.h"

namespace slotmesh::node::search {
namespace {

constexpr std::string_view kEveryReducer =
    " REDUCE COUNT 0 REDUCE SUM 1 n AS n REDUCE AVG 1 n REDUCE MIN 1 n REDUCE MAX 1 n REDUCE "
    "STDDEV 1 n REDUCE QUANTILE 2 n 0.5 REDUCE COUNT_DISTINCT 1 t REDUCE TOLIST 1 t REDUCE "
    "FIRST_VALUE 4 t BY n DESC AS t REDUCE RANDOM_SAMPLE 2 n 3";

std::string RandomRequest(std::mt19937_64& random) {
  const auto any = [&](Args texts) { return std::string(texts[random() % texts.size()]); };
  if (random() % 8 == 0) {
    return StrCat("HYBRID SEARCH ", any({"red", "*", "@g:{a}"}), " VSIM @v aa ",
                  any({"", "KNN 2 K 3", "RANGE 2 RADIUS 2", "FILTER @n>0"}),
                  any({"", " COMBINE LINEAR 2 WINDOW 5"}), any({"", " LOAD * LIMIT 2 30"}));
  }
  const bool is_search = random() % 2 == 0;
  std::string line = is_search ? "SEARCH '" : "AGGREGATE '";
  line += any({"*", "red | shoe", "@g:{a} ~blue", "-@n:[0 1]", "hat red",
               "@v:[VECTOR_RANGE 5 $v]=>{$yield_distance_as: r}"});
  line += any({"", "", "=>[KNN 7 @v $v]"}) + "' PARAMS 2 v aa";
  if (is_search) {
    line += any({"", " SORTBY n", " SORTBY n DESC", " SORTBY t DESC", " SORTBY g"});
    line += any({"", " WITHSCORES", " NOCONTENT", " RETURN 2 g n"});
    line += any({"", " HIGHLIGHT", " SUMMARIZE LEN 2", " WITHSORTKEYS"});
    line += StrCat(" SCORER ", any(kScorerNames));
    return line + any({"", " LIMIT 0 0", " LIMIT 3 5", " LIMIT 0 100"});
  }
  line += any({"", " ADDSCORES", " LOAD *", " LOAD 2 __key p"});
  for (size_t steps = random() % 5; steps > 0; --steps) {
    line += any({" APPLY @n*2 AS n", " APPLY split(@g) AS g", " FILTER @n>=0", " LIMIT 1 9",
                 " SORTBY 3 @t DESC @n", " SORTBY 1 @n MAX 20",
                 StrCat(" GROUPBY 1 @g", kEveryReducer)});
  }
  return line;
}

TEST(Merger, NeitherShardsNorSlicesChangeAReply) {
  const auto seeds = sim::Seeds::FromEnvironment(20);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    TestShards whole(1, false);
    TestShards split(1 + seed % 7, true);
    whole.PutRandom(seed, 60);
    split.PutRandom(seed, 60);
    std::mt19937_64 random(seed);
    for (int i = 0; i < 100; ++i) {
      const std::string line = RandomRequest(random);
      const std::string expected = whole.Ask(line);
      ASSERT_FALSE(expected.starts_with("(error)")) << line << ": " << expected;
      ASSERT_EQ(split.Ask(line), expected) << "seed " << seed << ": " << line;
    }
  }
}

TEST(Merger, CutsTheNearestOfAllShardsBeforeLaterSteps) {
  TestShards shards(3, true);
  for (const std::string digit : {"1", "2", "3", "4", "5", "6"})
    shards.Put(digit, {{"n", digit}, {"v", "0" + digit}});
  const std::string query = " '*=>[KNN 3 @v $v]' PARAMS 2 v 00 ";
  EXPECT_EQ(shards.Ask("SEARCH" + query + "NOCONTENT SORTBY n DESC"), "[3, 3, 2, 1]");
  EXPECT_EQ(shards.Ask("AGGREGATE" + query + "FILTER @n>1 GROUPBY 0 REDUCE SUM 1 n AS s"),
            "[1, [s, 5]]");
}

// The values are RediSearch's, from the tests of redis-py.
TEST(Merger, EachScorerHasItsFormula) {
  TestShards shards(2, true);
  shards.Put("a", {{"t", "quick 2 3 4 5 6 7"}});
  shards.Put("b", {{"t", "quick quick 3 4 5 6 7 8 9 10 11 12 13 14"}});
  const auto best = [&](std::string_view scorer) {
    return shards.Ask(StrCat("SEARCH quick NOCONTENT WITHSCORES LIMIT 0 1 SCORER ", scorer));
  };
  EXPECT_EQ(best("TFIDF.DOCNORM"), "[2, a, 0.14285714285714285]");
  EXPECT_EQ(best("BM25"), "[2, b, 0.22471909420069797]");
  EXPECT_EQ(best("DISMAX"), "[2, b, 2]");
  EXPECT_EQ(shards.Ask("SEARCH '(quick|3) 4' NOCONTENT WITHSCORES SCORER DISMAX"),
            "[2, b, 3, a, 2]");
}

TEST(Merger, SumsAreRoundedOnce) {
  TestShards shards(2, false);
  for (const char* n : {"1e100", "9007199254740992", "1", "-1e100", "1e-100"})
    shards.Put(n, {{"n", n}});
  EXPECT_EQ(shards.Ask("AGGREGATE * GROUPBY 0 REDUCE SUM 1 n AS s"), "[1, [s, 9007199254740994]]");
}

TEST(Merger, ALargeResultHasPartsThatMayBeJoinedButNotLost) {
  TestShards shards(1, true);
  shards.PutRandom(1, 3000);
  const Request request = *shards.Parse("SEARCH * LIMIT 0 3000");
  ShardResult result = shards.RunShards(request)->front();
  ASSERT_GT(result.parts.size(), 1U);
  const size_t before = shards.slices();
  const std::string reply = shards.Merge(request, {result});
  EXPECT_GE(shards.slices() - before, 3000U);

  const std::string last = result.parts.back();
  result.parts.pop_back();
  EXPECT_EQ(shards.Merge(request, {result}), StrCat("(error) ERR ", kMalformedResult));
  result.parts.back() += last;
  EXPECT_EQ(shards.Merge(request, {result}), reply);
}

TEST(Merger, TooManyRowsAreAnError) {
  TestShards shards(1, false);
  FirstError error;
  ResultWriter writer(error);
  for (size_t i = 0; i <= kRowsMax; ++i) writer.Add({Cell::Text("k")});
  EXPECT_THAT(shards.Merge(*shards.Parse("AGGREGATE *"), {writer.Finish(kRowsMax + 1)}),
              ::testing::HasSubstr("Too many rows"));
}

}  // namespace
}  // namespace slotmesh::node::search
