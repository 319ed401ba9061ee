#include "admin/import/index_info.h"

#include <sstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/persist/index_notes.h"

namespace slotmesh::admin {
namespace {

// Brackets enclose a list.
node::ReplyValue InfoOfText(std::istream& text) {
  node::ReplyValue list{.kind = node::ReplyKind::kArray};
  for (std::string word; text >> word && word != "]";) {
    list.elements.push_back(word == "["
                                ? InfoOfText(text)
                                : node::ReplyValue{.kind = node::ReplyKind::kBulk, .text = word});
  }
  return list;
}

std::string Recreated(const std::string& definition, const std::string& attributes,
                      const std::string& rest = "") {
  std::istringstream text("index_definition [ " + definition + " ] attributes [ " + attributes +
                          " ] " + rest);
  const auto words = DefinitionOfInfo("i", InfoOfText(text));
  return words.ok() ? node::CommandLine(*words) : std::string(words.status().message());
}

TEST(IndexInfoTest, ReadsTheFormOfRediSearch) {
  EXPECT_EQ(Recreated("key_type HASH prefixes [ p: q: ] default_language german default_score 0.5 "
                      "indexes_all false",
                      "[ identifier sortable attribute type type TEXT WEIGHT 2 SORTABLE NOSTEM ] [ "
                      "identifier v attribute v type VECTOR algorithm FLAT data_type FLOAT16 dim 3 "
                      "distance_metric IP INDEXMISSING ]",
                      "stopwords_list [ der ]"),
            "i ON HASH PREFIX 2 p: q: LANGUAGE german SCORE 0.5 STOPWORDS 1 der SCHEMA sortable AS "
            "type TEXT WEIGHT 2 NOSTEM SORTABLE v AS v VECTOR FLAT 6 TYPE FLOAT16 DIM 3 "
            "DISTANCE_METRIC IP INDEXMISSING");
}

TEST(IndexInfoTest, ReadsTheFormOfValkeySearch) {
  EXPECT_THAT(
      Recreated(
          "key_type HASH prefixes [ p: ] default_score 1",
          "[ identifier a attribute a type TAG SEPARATOR | CASESENSITIVE 0 size 7 ] [ identifier b "
          "attribute b type TAG SEPARATOR , CASESENSITIVE 1 size 7 ] [ identifier v attribute v "
          "type VECTOR index [ capacity 10240 dimensions 20 distance_metric COSINE size 7 "
          "data_type FLOAT32 algorithm [ name HNSW m 4 ef_construction 100 ef_runtime 30 ] ] ]"),
      testing::HasSubstr(
          "a AS a TAG SEPARATOR | b AS b TAG SEPARATOR , CASESENSITIVE v AS v VECTOR HNSW 14 TYPE "
          "FLOAT32 DIM 20 DISTANCE_METRIC COSINE M 4 EF_CONSTRUCTION 100 EF_RUNTIME 30"));
}

TEST(IndexInfoTest, KeepsTheFilterAndTheOptions) {
  EXPECT_THAT(Recreated("filter @a>1 temporary 60", "[ identifier f attribute f type TAG ]",
                        "index_options [ NOFREQS ]"),
              testing::HasSubstr("FILTER @a>1 TEMPORARY 60 NOFREQS SCHEMA"));
}

TEST(IndexInfoTest, NamesWhatItCannotRecreate) {
  const std::string field = "[ identifier f attribute f type ";
  EXPECT_THAT(Recreated("language_field l", field + "TAG ]"),
              testing::HasSubstr("LANGUAGE_FIELD is not"));
  EXPECT_THAT(Recreated("", field + "GEOSHAPE coord_system FLAT ]"),
              testing::HasSubstr("GEOSHAPE is not"));
  EXPECT_THAT(Recreated("", field + "VECTOR ]"), testing::HasSubstr("omits the options"));
  EXPECT_THAT(Recreated("", "[ f type TAG ]"), testing::HasSubstr("without a name"));
  EXPECT_FALSE(DefinitionOfInfo("i", {}).ok());
}

}  // namespace
}  // namespace slotmesh::admin
