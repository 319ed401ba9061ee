#include "node/search/text/words.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "node/search/text/similarity.h"
#include "node/search/text/stemmer.h"
#include "node/search/text/stop_words.h"

namespace slotmesh::node::search {
namespace {

std::vector<std::string> WordsOf(std::string_view text) {
  std::vector<std::string> words;
  ForEachWord(text, [&](std::string_view word) { words.emplace_back(word); });
  return words;
}

TEST(Words, EndAtPunctuationUnlessItIsEscaped) {
  EXPECT_THAT(WordsOf("  Foo-bar,a_1\nx\\-Y ÄΩ b\xff! z\\"),
              testing::ElementsAre("foo", "bar", "a_1", "x-y", "äω", "b\xff", "z"));
}

TEST(Words, HaveStemsInTheirLanguage) {
  EXPECT_EQ(Stemmer("english").Stem("running"), "run");
  EXPECT_EQ(Stemmer("german").Stem("häuser"), "haus");
  EXPECT_TRUE(IsLanguage("german"));
  EXPECT_FALSE(IsLanguage("chinese"));
}

TEST(Words, OwnStopWordsReplaceTheDefaultOnes) {
  EXPECT_TRUE(StopWords(std::nullopt).Contains("the"));
  const StopWords own(std::vector<std::string>{"Und", "der"});
  EXPECT_TRUE(own.Contains("und"));
  EXPECT_FALSE(own.Contains("the"));
}

TEST(Words, DifferByCodePoints) {
  EXPECT_TRUE(IsWithinEdits("bär", "bar", 1));
  EXPECT_TRUE(IsWithinEdits("kitten", "sitting", 3));
  EXPECT_FALSE(IsWithinEdits("kitten", "sitting", 2));
  EXPECT_FALSE(IsWithinEdits("a", "abc", 1));
  EXPECT_TRUE(MatchesWildcard("b?r*ab*", "bäraaab"));
  EXPECT_TRUE(MatchesWildcard("a\\*", "a*"));
  EXPECT_FALSE(MatchesWildcard("a\\?", "ab"));
  EXPECT_FALSE(MatchesWildcard("*a", "ab"));
}

}  // namespace
}  // namespace slotmesh::node::search
