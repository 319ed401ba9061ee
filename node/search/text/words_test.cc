#include "node/search/text/words.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "node/search/text/similarity.h"
#include "node/search/text/stemmer.h"
#include "node/search/text/stop_words.h"

namespace slotmesh::node::search {
namespace {

std::vector<std::string> WordsOf(std::string_view text, Casing casing = Casing::kDefault) {
  std::vector<std::string> words;
  ForEachWord(text, casing,
              [&](std::string_view word, std::string_view) { words.emplace_back(word); });
  return words;
}

TEST(Words, EndAtPunctuationUnlessItIsEscaped) {
  EXPECT_THAT(WordsOf("  Foo-bar,a_1\nx\\-Y ÄΩ b\xff! z\\"),
              testing::ElementsAre("foo", "bar", "a_1", "x-y", "äω", "b\xff", "z"));
}

TEST(Words, AreFoldedFullyAndEndAtUnicodeSeparators) {
  EXPECT_EQ(WordsOf("ΚΌΣΜΟΣ STRASSE ﬁn İz"), WordsOf("κόσμος Straße FIN iz"));
  EXPECT_THAT(WordsOf("“word” 你好，世界\u00a0a\\—b 5€"),
              testing::ElementsAre("word", "你好", "世界", "a", "b", "5€"));
  EXPECT_THAT(WordsOf("ILIK İZ", Casing::kTurkish), testing::ElementsAre("ılık", "iz"));
  EXPECT_THAT(SplitAtUnicodeSeparators("“a-b\\”，c"), testing::ElementsAre("a-b", "c"));
  EXPECT_EQ(ToLowerCase("Straße"), "straße");
}

TEST(Words, HaveStemsInTheirLanguage) {
  EXPECT_EQ(Stemmer("english").Stem("running"), "run");
  EXPECT_EQ(Stemmer("german").Stem("häuser"), "haus");
  EXPECT_TRUE(IsLanguage("german"));
  EXPECT_FALSE(IsLanguage("chinese"));
}

TEST(Words, OwnStopWordsReplaceTheDefaultOnes) {
  EXPECT_TRUE(StopWords(std::nullopt, Casing::kDefault).Contains("the"));
  const StopWords own(std::vector<std::string>{"Und", "der"}, Casing::kDefault);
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
