#include "node/search/execution/fuser.h"

#include <cstring>
#include <string>
#include <string_view>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/search/execution/testing/test_shards.h"

namespace slotmesh::node::search {
namespace {

class FuserTest : public testing::Test {
 protected:
  // The text ranks them a, b, c. The distances from "aa" are 9, 4, none and 0.
  FuserTest() {
    shards_.Put("a", {{"t", "red red red"}, {"v", "ad"}, {"n", "1"}});
    shards_.Put("b", {{"t", "red red"}, {"v", "ac"}, {"n", "2"}});
    shards_.Put("c", {{"t", "red"}, {"n", "3"}});
    shards_.Put("d", {{"t", "blue"}, {"v", "aa"}, {"n", "4"}});
  }

  // Returns the total and the results.
  std::string Hybrid(std::string_view text, std::string_view rest) {
    std::string reply =
        shards_.Ask(StrCat("HYBRID SEARCH ", text, " VSIM @v $v ", rest, " PARAMS 2 v aa"));
    if (reply.starts_with("(error)")) return reply;
    const size_t begin = std::strlen("[total_results, ");
    return reply.substr(begin, reply.find(", warnings") - begin);
  }

  TestShards shards_{3, true};
};

TEST_F(FuserTest, ReciprocalRanksCountWithinTheWindowsOfAllShards) {
  EXPECT_EQ(Hybrid("red SCORER DISMAX", "COMBINE RRF 4 CONSTANT 0 WINDOW 2"),
            "3, results, [[__key, a, __score, 1], [__key, b, __score, 1], [__key, d, __score, 1]]");
  EXPECT_EQ(Hybrid("none", "KNN 2 K 1 COMBINE RRF 2 CONSTANT 1"),
            "1, results, [[__key, d, __score, 0.5]]");
}

TEST_F(FuserTest, ALinearScoreWeighsTheTextAndTheSimilarity) {
  EXPECT_EQ(Hybrid("red SCORER DISMAX YIELD_SCORE_AS x",
                   "RANGE 2 RADIUS 4 YIELD_SCORE_AS y COMBINE LINEAR 6 ALPHA 1 BETA 10 "
                   "YIELD_SCORE_AS s LOAD 1 @n LIMIT 0 3"),
            "4, results, [[s, 10, y, 1, n, 4], [s, 4, x, 2, y, 0.2, n, 2], [s, 3, x, 3, n, 1]]");
}

TEST_F(FuserTest, TheFilterOfTheVectorsLeavesTheTextAlone) {
  EXPECT_EQ(Hybrid("blue", "FILTER @n<2 LOAD 1 @__key SORTBY 1 @__key"),
            "2, results, [[__key, a], [__key, d]]");
  EXPECT_EQ(Hybrid("red", "GROUPBY 0 REDUCE SUM 1 @n AS s"), "1, results, [[s, 10]]");
}

TEST_F(FuserTest, BadWordsAreNamed) {
  const std::pair<const char*, const char*> cases[] = {
      {"RANGE 2 EPSILON 1", "RADIUS"},
      {"KNN 2 SHARD_K_RATIO 1", "SHARD_K_RATIO"},
      {"COMBINE RRF 2 ALPHA 1", "ALPHA"},
      {"COMBINE FUNCTION", "FUNCTION"},
      {"COMBINE RRF 2 WINDOW 0", "WINDOW"},
      {"WITHCURSOR", "WITHCURSOR"},
      {"YIELD_SCORE_AS __key", "more than once"},
      {"FILTER '*=>[KNN 1 @v $v]'", "not allowed"}};
  for (const auto& [words, cause] : cases)
    EXPECT_THAT(Hybrid("red", words), testing::HasSubstr(cause));
}

}  // namespace

}  // namespace slotmesh::node::search
