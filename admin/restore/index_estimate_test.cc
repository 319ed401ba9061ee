#include "admin/restore/index_estimate.h"

#include <cstdint>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "admin/restore/opaque_modules.h"
#include "gtest/gtest.h"
#include "node/codec/rdb_reader.h"
#include "node/codec/rdb_writer.h"
#include "node/codec/type_id.h"
#include "node/search/indexes/index.h"
#include "node/search/parser/definition_words.h"
#include "node/types/hash.h"

namespace slotmesh::admin {
namespace {

using OwnedEntry = std::unique_ptr<node::Entry, decltype(&node::Entry::Free)>;

node::IndexRecord RecordOf(const std::string& words) { return {absl::StrSplit(words, ' ')}; }

OwnedEntry HashEntry(const std::string& key, const std::string& value) {
  auto* const hash = new node::Hash();
  hash->Put("f", value, {}, {}, {});
  return {node::Entry::NewObject(key, hash, node::kNoExpiry), &node::Entry::Free};
}

// A JSON document as a restore reads it.
OwnedEntry OpaqueJsonEntry(const std::string& key, const std::string& text) {
  std::string bytes;
  node::RdbWriter writer(&bytes, /*compress=*/false);
  writer.Length(node::TypeId::Of("ReJSON-RL", 3));
  writer.Length(5);  // The item type of a string.
  writer.String(text);
  writer.Length(0);
  node::RdbReader reader(bytes);
  return {node::Entry::NewObject(key, OpaqueModules().Load(reader).value(), node::kNoExpiry),
          &node::Entry::Free};
}

IndexedBytes BytesOfOneKey(const node::Entry& entry, const std::vector<node::IndexRecord>& existing,
                           const std::vector<node::IndexRecord>& copied, bool replace = false) {
  IndexEstimate estimate(replace);
  estimate.AddDatabase(0, existing, copied);
  return estimate.Measure(0, entry);
}

// The estimate for hashes with the field `f`, as a share of the size of their real index.
double ShareOfRealIndex(const std::string& type, absl::FunctionRef<std::string(int)> value_of) {
  constexpr int kDocuments = 2000;
  const node::IndexRecord record = RecordOf("index SCHEMA f " + type);
  const std::vector<std::string_view> words(record.words.begin(), record.words.end());
  node::search::Index real(
      std::make_shared<node::search::Definition>(node::search::ParseDefinition(words).value()));
  const auto never = [] { return false; };
  node::search::Budget budget(never);
  const size_t empty_bytes = real.MemoryUsage();
  IndexEstimate estimate(/*replace=*/false);
  estimate.AddDatabase(0, {}, {record});
  uint64_t bytes = 0;
  for (int i = 0; i < kDocuments; ++i) {
    const OwnedEntry entry = HashEntry(absl::StrCat("document:", i), value_of(i));
    real.Update(entry->key(), /*slot=*/0, entry.get(), /*now=*/0, budget);
    bytes += estimate.Measure(0, *entry).all;
  }
  return static_cast<double>(bytes) / static_cast<double>(real.MemoryUsage() - empty_bytes);
}

TEST(IndexEstimateTest, ItIsBetweenSeventyAndAHundredPercentOfARealIndex) {
  std::mt19937 random(1);
  const auto expect_close = [](const std::string& type, const auto& value_of) {
    const double share = ShareOfRealIndex(type, value_of);
    EXPECT_TRUE(share >= 0.7 && share <= 1) << type << ": " << share;
  };
  expect_close("NUMERIC", [](int i) { return absl::StrCat(i); });
  expect_close("TAG", [](int i) { return absl::StrCat("kind", i % 5); });
  expect_close("TAG SORTABLE", [](int i) { return absl::StrCat("user", i, ",common"); });
  for (const int vocabulary : {100, 1'000'000}) {
    expect_close("TEXT", [&](int) {
      std::string text;
      for (int word = 0; word < 20; ++word)
        absl::StrAppend(&text, "the w", random() % vocabulary, " ");
      return text;
    });
  }
  for (const std::string algorithm : {"FLAT", "HNSW"}) {
    expect_close("VECTOR " + algorithm + " 6 TYPE INT8 DIM 64 DISTANCE_METRIC L2", [](int i) {
      return absl::StrCat(absl::Dec(i, absl::kZeroPad8), std::string(56, 'v'));
    });
  }
}

TEST(IndexEstimateTest, OnlyAValidDocumentWithAPrefixCounts) {
  const node::IndexRecord index = RecordOf("index PREFIX 1 doc: SCHEMA f NUMERIC");
  EXPECT_GT(BytesOfOneKey(*HashEntry("doc:1", "1"), {}, {index}).all, 0U);
  EXPECT_EQ(BytesOfOneKey(*HashEntry("other", "1"), {}, {index}).all, 0U);
  EXPECT_EQ(BytesOfOneKey(*HashEntry("doc:1", "word"), {}, {index}).all, 0U);
  EXPECT_EQ(BytesOfOneKey(*OpaqueJsonEntry("doc:1", R"({"f":1})"), {}, {index}).all, 0U);
  EXPECT_EQ(BytesOfOneKey(*HashEntry("doc:1", "1"), {}, {RecordOf("index SCHEMA f WHAT")}).all, 0U);
}

TEST(IndexEstimateTest, AJsonDocumentCountsAsTheSameHashDoes) {
  const node::IndexRecord on_json = RecordOf("index ON JSON SCHEMA $.f TEXT");
  EXPECT_EQ(
      BytesOfOneKey(*OpaqueJsonEntry("doc", R"({"f":"two words"})"), {}, {on_json}).all,
      BytesOfOneKey(*HashEntry("doc", "two words"), {}, {RecordOf("index SCHEMA f TEXT")}).all);
  EXPECT_EQ(BytesOfOneKey(*OpaqueJsonEntry("doc", "{damaged"), {}, {on_json}).all, 0U);
}

TEST(IndexEstimateTest, OfTwoIndexesWithOneNameTheOneThatRemainsCounts) {
  const OwnedEntry entry = HashEntry("doc", "1");
  const node::IndexRecord covering = RecordOf("index SCHEMA f NUMERIC");
  const node::IndexRecord other = RecordOf("index PREFIX 1 other SCHEMA f NUMERIC");
  const IndexedBytes added = BytesOfOneKey(*entry, {}, {covering});
  EXPECT_EQ(added.in_existing, 0U);
  const IndexedBytes kept = BytesOfOneKey(*entry, {covering}, {other});
  EXPECT_EQ(kept.all, added.all);
  EXPECT_EQ(kept.in_existing, added.all);
  EXPECT_EQ(BytesOfOneKey(*entry, {covering}, {other}, /*replace=*/true).all, 0U);
}

}  // namespace
}  // namespace slotmesh::admin
