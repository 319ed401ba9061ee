#include "node/search/parser/definition_words.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/resp/split_args.h"
#include "node/search/parser/limits.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

std::vector<std::string_view> ViewsOf(const std::vector<std::string>& words) {
  return {words.begin(), words.end()};
}

absl::StatusOr<Definition> Created(const std::string& line) {
  return ParseDefinition(ViewsOf(*SplitArgs(line)));
}

std::string Numbered(size_t count, std::string_view suffix) {
  std::string text;
  for (size_t i = 0; i < count; ++i) text += StrCat(" f", i, suffix);
  return text;
}

TEST(DefinitionWords, TheStoredFormHasEveryOptionAndReadsBackEqual) {
  const std::pair<const char*, const char*> cases[] = {
      {"i nohl nooffsets temporary 5 nofields filter @a>1 nofreqs schema a geo",
       "i ON HASH PREFIX 1 '' LANGUAGE english SCORE 1 FILTER @a>1 TEMPORARY 5 NOFREQS NOFIELDS "
       "NOOFFSETS NOHL SCHEMA a AS a GEO"},
      {"i maxtextfields schema a text b tag",
       "i ON HASH PREFIX 1 '' LANGUAGE english SCORE 1 SCHEMA a AS a TEXT WEIGHT 1 b AS b TAG "
       "SEPARATOR ,"},
      {"i stopwords 1 Der score_field s score 0.1 language German prefix 2 a b schema a as b text "
       "sortable noindex weight 2.5 nostem",
       "i ON HASH PREFIX 2 a b LANGUAGE german SCORE 0.1 SCORE_FIELD s STOPWORDS 1 der SCHEMA a AS "
       "b TEXT WEIGHT 2.5 NOSTEM SORTABLE NOINDEX"},
      {"i on json stopwords 0 schema $.a as a tag sortable indexmissing indexempty casesensitive "
       "$.v vector hnsw 10 dim 3 m 5 type int8 initial_cap 9 distance_metric ip",
       "i ON JSON PREFIX 1 '' LANGUAGE english SCORE 1 STOPWORDS 0 SCHEMA $.a AS a TAG "
       "CASESENSITIVE INDEXEMPTY INDEXMISSING SORTABLE UNF $.v AS $.v VECTOR HNSW 14 TYPE INT8 DIM "
       "3 DISTANCE_METRIC IP M 5 EF_CONSTRUCTION 200 EF_RUNTIME 10 EPSILON 0.01"},
  };
  for (const auto& [given, stored] : cases) {
    EXPECT_EQ(DefinitionWords(Created(given).value()), *SplitArgs(stored));
    EXPECT_TRUE(Created(stored).value() == Created(given).value()) << given;
  }
}

TEST(DefinitionWords, AnErrorNamesItsCause) {
  const std::string vector = "i SCHEMA v VECTOR HNSW 2 ";
  const std::pair<std::string, const char*> cases[] = {
      {"i ON HASH", "No schema found"},
      {"i SCHEMA", "Fields arguments are missing"},
      {"i SCHEMA a", "`a` does not have a type"},
      {"i SCHEMA a TEXT a TAG", "Duplicate field"},
      {"i ON JSON SCHEMA $[ TEXT", "Invalid JSONPath"},
      {"i ON JSON SCORE_FIELD $[ SCHEMA $.a TEXT", "Invalid JSONPath"},
      {"i LANGUAGE_FIELD l SCHEMA a TEXT", "LANGUAGE_FIELD is not supported"},
      {"i TEMPORARY 0 SCHEMA a TEXT", "for TEMPORARY"},
      {"i LANGUAGE chinese SCHEMA a TEXT", "LANGUAGE chinese is not supported"},
      {"i SCHEMA a TEXT PHONETIC dm:en", "PHONETIC is not supported"},
      {"i SCHEMA a GEOSHAPE", "GEOSHAPE is not supported"},
      {"i SCHEMA a VECTOR SVS-VAMANA 0", "SVS-VAMANA is not supported"},
      {vector + "DIM 2", "Missing mandatory"},
      {StrCat(vector, "DIM ", kDimensionsMax + 1), "for DIM"},
      {StrCat(vector, "M ", kHnswLinksMax + 1), "for M"},
      {StrCat(vector, "EF_CONSTRUCTION ", kEfConstructionMax + 1), "for EF_CONSTRUCTION"},
      {StrCat(vector, "EF_RUNTIME ", kEfRuntimeMax + 1), "for EF_RUNTIME"},
      {std::string(kNameBytesMax + 1, 'i'), "bytes in a name"},
      {"i SCHEMA" + Numbered(kFieldsMax + 1, " GEO"), "Too many fields"},
      {"i SCHEMA" + Numbered(100, std::string(1000, 'x') + " GEO"), "bytes in the definition"},
      {StrCat("i PREFIX ", kPrefixesMax + 1, Numbered(kPrefixesMax + 1, "")), "Too many prefixes"},
      {StrCat("i STOPWORDS ", kStopWordsMax + 1, Numbered(kStopWordsMax + 1, "")),
       "Too many stop words"},
  };
  for (const auto& [line, cause] : cases)
    EXPECT_THAT(Created(line).status().ToString(), ::testing::HasSubstr(cause));
}

TEST(DefinitionWords, AlterAddsOnlyFieldsThatTheStoredFormCanHold) {
  const auto add = [](std::string_view name) {
    return AlterDefinition(*Created("i SCHEMA a TEXT"), {"i", "SCHEMA", "ADD", name, "GEO"});
  };
  EXPECT_TRUE(add("b").value() == *Created("i SCHEMA a TEXT b GEO"));
  EXPECT_FALSE(add("a").ok());
  const Definition filtered = *Created("i FILTER @xy==1 SCHEMA a TEXT");
  EXPECT_FALSE(AlterDefinition(filtered, {"i", "SCHEMA", "ADD", "z", "AS", "xy", "TAG"}).ok());
  EXPECT_TRUE(AlterDefinition(filtered, {"i", "SCHEMA", "ADD", "z", "AS", "x", "TAG"}).ok());
  EXPECT_FALSE(add("as").ok());
  for (const std::string_view name : {"weight", "sortable"}) {
    EXPECT_TRUE(ParseDefinition(ViewsOf(DefinitionWords(add(name).value()))).value() == *add(name));
  }
}

}  // namespace
}  // namespace slotmesh::node::search
