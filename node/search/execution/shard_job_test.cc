#include "node/search/execution/shard_job.h"

#include <string>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/search/execution/testing/test_shards.h"
#include "node/search/execution/workspace.h"
#include "node/search/parser/limits.h"

namespace slotmesh::node::search {
namespace {

TEST(ShardJob, LoadsOnlyTheDocumentsOfTheReply) {
  TestShards shards(1, false);
  shards.PutRandom(1, 100);
  shards.Ask("SEARCH * NOCONTENT SORTBY n");
  shards.Ask("SEARCH * SORTBY g LIMIT 0 0");
  shards.Ask("AGGREGATE * GROUPBY 1 @t REDUCE SUM 1 n");
  EXPECT_EQ(shards.loads(), 0U);
  shards.Ask("SEARCH * SORTBY n LIMIT 50 3");
  shards.Ask("AGGREGATE * LOAD * FILTER @n>0 LIMIT 0 2");
  EXPECT_EQ(shards.loads(), 5U);
}

TEST(ShardJob, NeedsStatisticsOnlyIfScoresOfWordsMatter) {
  const TestShards shards(1, false);
  for (const char* line :
       {"SEARCH red", "SEARCH red SORTBY n WITHSCORES", "AGGREGATE red ADDSCORES"}) {
    EXPECT_TRUE(NeedsStatistics(*shards.Parse(line))) << line;
  }
  for (const char* line :
       {"SEARCH *", "SEARCH red SORTBY n", "SEARCH red LIMIT 0 0", "AGGREGATE red", "INFO"}) {
    EXPECT_FALSE(NeedsStatistics(*shards.Parse(line))) << line;
  }
}

TEST(ShardJob, OmitsAndReportsAKeyThatHasVanished) {
  TestShards shards(1, true);
  shards.Put("a", {{"g", "x"}});
  shards.Put("b", {{"g", "y"}});
  shards.Lose("a");
  EXPECT_EQ(shards.Ask("SEARCH *"), "[1, b, [g, y]]");
  EXPECT_EQ(shards.Ask("AGGREGATE * GROUPBY 1 @g"), "[1, [g, y]]");
  EXPECT_EQ(shards.vanished_keys(), std::vector<std::string>(2, "a"));
}

TEST(ShardJob, MissingValuesSortLastAndKeysBreakTies) {
  TestShards shards(1, false);
  shards.Put("d", {{"n", "-0"}, {"t", "X"}});
  shards.Put("c", {{"n", "0"}, {"t", "x"}});
  shards.Put("b", {{"n", "inf"}, {"t", std::string("x\0", 2)}});
  shards.Put("a", {{"g", "x"}});
  for (const std::string field : {"n", "t"}) {
    EXPECT_EQ(shards.Ask("SEARCH * NOCONTENT SORTBY " + field), "[4, c, d, b, a]");
    EXPECT_EQ(shards.Ask("SEARCH * NOCONTENT SORTBY " + field + " DESC"), "[4, b, c, d, a]");
  }
}

TEST(ShardJob, ARequestBeyondALimitFails) {
  const auto times = [](size_t count, std::string_view text) {
    std::string all;
    while (count-- > 0) all += text;
    return all;
  };
  TestShards shards(1, false);
  shards.Put("k", {{"g", times(100, "x,")}, {"long", times(kListElementsMax + 1, "x,")}});
  const std::pair<std::string, const char*> cases[] = {
      {times(kRequestWordsMax, "VERBATIM "), "arguments"},
      {times(kStepsMax + 1, "FILTER 1 "), "steps"},
      {"FILTER 1" + times(kExpressionTermsMax, "+1"), "terms"},
      {"FILTER " + times(kNestingMax, "("), "levels"},
      {StrCat("SORTBY ", kSortKeysMax + 1, times(kSortKeysMax + 1, " @n")), "sort keys"},
      {"GROUPBY 0" + times(kColumnsMax, " REDUCE COUNT 0"), "properties"},
      {times(30, R"(APPLY 'format("%s%s",@g,@g)' AS g )"), "bytes in the expressions"},
      {"LOAD 1 long APPLY split(@long)", "elements"},
      {"APPLY split(@g) AS a APPLY @a AS b GROUPBY 2 @a @b", "groups of one row"},
  };
  for (const auto& [steps, things] : cases)
    EXPECT_THAT(shards.Ask("AGGREGATE * " + steps),
                ::testing::HasSubstr(StrCat("Too many ", things)));
}

TEST(ShardJob, TheNumberOfGroupsIsLimited) {
  constexpr size_t kTags = 64;  // Each pair of a document's tags is a group.
  TestShards shards(1, false);
  for (size_t key = 0; key * kTags * kTags <= kRowsMax; ++key) {
    std::string tags;
    for (size_t i = 0; i < kTags; ++i) tags += StrCat(key * kTags + i, ",");
    shards.Put(StrCat(key), {{"g", tags}});
  }
  EXPECT_THAT(shards.Ask("AGGREGATE * APPLY split(@g) AS a APPLY @a AS b GROUPBY 2 @a @b"),
              ::testing::AllOf(::testing::HasSubstr("Too many groups"),
                               ::testing::HasSubstr(StrCat(kRowsMax))));
}

TEST(ShardJob, TheBytesOfItsResultAreLimited) {
  FirstError error;
  ResultWriter writer(error);
  const std::string text(size_t{1} << 20, 'x');
  for (size_t i = 1; i < kResultBytesMax / text.size(); ++i) writer.Add({Cell::Text(text)});
  EXPECT_TRUE(error.ok());
  writer.Add({Cell::Text(text)});
  EXPECT_FALSE(error.ok());
}

TEST(ShardJob, TheMemoryOfItsRowsIsLimited) {
  Workspace workspace;
  EXPECT_NE(workspace.job_arena.allocate(kResultBytesMax), nullptr);
  EXPECT_TRUE(workspace.error.ok());
  workspace.job_arena.Copy("x");
  EXPECT_FALSE(workspace.error.ok());
}

}  // namespace
}  // namespace slotmesh::node::search
