// How the graphs of a node's indexes reach files and return, while the indexes change.
#include "node/search/local/graph_keeper.h"

#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/search/commands/testing/search_node.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

class GraphKeeperTest : public testing::Test {
 protected:
  static constexpr uint64_t kVectors = 300;
  static constexpr const char* kSchema = "SCHEMA v VECTOR HNSW 6 TYPE UINT8 DIM 4 DISTANCE_METRIC ";

  GraphKeeperTest() {
    for (SearchNode* node : {&source_, &target_}) {
      for (uint64_t i = 0; i < kVectors; ++i) node->Call(StrCat("HSET k", i, " v ", 1000 + 7 * i));
    }
    source_.Define(StrCat(kSchema, "L2"));
    source_.Settle();
  }

  static std::vector<std::string> Rest(GraphEncoder& encoder) {
    std::vector<std::string> pieces;
    while (!encoder.Step([&](std::string_view piece) { pieces.emplace_back(piece); })) continue;
    return pieces;
  }
  static std::vector<std::string> Encode(const SearchNode& node) {
    return Rest(*node.family.graphs.Encode());
  }
  // Returns an encoder that has stopped within the graph.
  std::unique_ptr<GraphEncoder> BeginEncoding() {
    std::unique_ptr<GraphEncoder> encoder = source_.family.graphs.Encode();
    for (int step = 0; step < 10; ++step) EXPECT_FALSE(encoder->Step([](std::string_view) {}));
    return encoder;
  }
  // The nodes that the target's indexes have linked or removed themselves.
  uint64_t TargetsWork() {
    target_.Settle();
    return target_.family.graphs.Count().changes - kVectors;
  }

  SearchNode source_;
  SearchNode target_;
};

TEST_F(GraphKeeperTest, AGraphWaitsForItsIndexAndIsPassedOnUntilItIsRestored) {
  const std::vector<std::string> pieces = Encode(source_);
  target_.family.graphs.Restore(pieces);
  EXPECT_GT(target_.family.indexes.bytes().uncounted, 0);
  target_.Define(StrCat(kSchema, "L2"));
  EXPECT_EQ(Encode(target_), pieces);
  target_.Turn();
  EXPECT_EQ(Encode(target_), pieces);
  EXPECT_EQ(TargetsWork(), 0);
  EXPECT_EQ(Encode(target_), pieces);
  EXPECT_EQ(target_.family.indexes.bytes().uncounted, 0);
}

TEST_F(GraphKeeperTest, AGraphOfAnotherMetricIsNotUsedAndIsDroppedLater) {
  target_.Define(StrCat(kSchema, "IP"));
  target_.family.graphs.Restore(Encode(source_));
  EXPECT_EQ(TargetsWork(), kVectors);
  target_.test.clock().wall_micros += GraphKeeper::kWaitNanosMax / 1000;
  target_.Turn();
  target_.Settle();
  EXPECT_EQ(target_.family.indexes.bytes().uncounted, 0);
  EXPECT_EQ(target_.family.graphs.Count().nodes, kVectors);
}

TEST_F(GraphKeeperTest, ReplacingTheKeysEndsARestoreAtAnyPoint) {
  const std::vector<std::string> pieces = Encode(source_);
  target_.Define(StrCat(kSchema, "L2"));
  for (int turns = 0; turns < 60; turns += 3) {
    target_.family.graphs.Restore(pieces);
    for (int turn = 0; turn < turns; ++turn) target_.Turn();
  }
  target_.family.graphs.Restore(pieces);
  target_.Turn();
  target_.Turn();
  target_.Call("FT.DROPINDEX i");
  target_.Settle();
  EXPECT_EQ(target_.family.indexes.bytes().counted + target_.family.indexes.bytes().uncounted, 0);
}

TEST_F(GraphKeeperTest, NewVectorsAreFoundDuringAnEncodingAndAreLinkedAfterIt) {
  std::unique_ptr<GraphEncoder> encoder = BeginEncoding();
  source_.Call("HSET new v zzzz");
  source_.Settle();
  EXPECT_EQ(source_.family.indexes.Count().unlinked_vectors, 1);
  EXPECT_THAT(source_.Call("FT.SEARCH i *=>[KNN\t1\t@v\t$v] PARAMS 2 v zzzz NOCONTENT DIALECT 2"),
              testing::EndsWith(" new"));
  encoder.reset();
  source_.Settle();
  EXPECT_EQ(source_.family.indexes.Count().unlinked_vectors, 0);
}

TEST_F(GraphKeeperTest, AnEncoderOutlivesItsIndex) {
  const std::unique_ptr<GraphEncoder> encoder = BeginEncoding();
  source_.Call("FT.DROPINDEX i");
  source_.Settle();
  EXPECT_THAT(Rest(*encoder), testing::IsEmpty());
}

}  // namespace
}  // namespace slotmesh::node::search
