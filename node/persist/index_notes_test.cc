#include "node/persist/index_notes.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/resp/split_args.h"

namespace slotmesh::node {
namespace {

TEST(IndexNotesTest, TheStoredFormKeepsItsBytes) {
  const StoredIndex index{16385, {{"i", "SCHEMA", "t", "TAG"}, {"x", "yz"}}};
  const std::string bytes = "\1\x81\x80\1\4\1i\6SCHEMA\1t\3TAG\2\1x\2yz";
  EXPECT_EQ(EncodeIndex(index), bytes);
  EXPECT_EQ(DecodeIndex(bytes), index);
  for (size_t size = 0; size < bytes.size(); ++size)
    EXPECT_EQ(DecodeIndex(bytes.substr(0, size)), std::nullopt) << size;
  EXPECT_EQ(DecodeIndex(bytes + "x"), std::nullopt);
  EXPECT_EQ(DecodeIndex("\2" + bytes.substr(1)), std::nullopt);
  EXPECT_EQ(DecodeIndex(EncodeIndex({})), std::nullopt);
}

TEST(IndexNotesTest, APrintedCommandReadsBack) {
  const std::vector<std::string> words = {"a\\b", "", "a b", "$[\"a\"]", "it's", "\n\xff"};
  EXPECT_EQ(SplitArgs(CommandLine(words)), words);
}

TEST(IndexNotesTest, OnlyAStandaloneNodeWithSearchTakesTheIndexesOfAFile) {
  const auto restore = [](const Keyspace::Options& options, bool searches) {
    Keyspace keyspace(options);
    if (searches) keyspace.index_records().set_listener([](int, const DatabaseIndexes&) {});
    std::string warnings;
    RestoreIndexNotes({{"slotmesh-index", EncodeIndex({3, {{"i", "SCHEMA", "t", "TAG"}}})}},
                      keyspace, [&](const std::string& line) { warnings += line; });
    EXPECT_EQ(keyspace.index_records().In(3).contains("i"), warnings.empty());
    return warnings;
  };
  EXPECT_EQ(restore({}, true), "");
  EXPECT_THAT(restore({}, false), testing::EndsWith("run: FT.CREATE i SCHEMA t TAG"));
  EXPECT_THAT(restore({.cluster = true}, true), testing::HasSubstr("a cluster"));
  EXPECT_THAT(restore({.databases = 3}, true), testing::HasSubstr("lacks that database"));
}

}  // namespace
}  // namespace slotmesh::node
