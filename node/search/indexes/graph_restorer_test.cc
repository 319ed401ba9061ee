// Stores a graph, and restores it among documents that have changed. Each slice is the shortest.
#include "node/search/indexes/graph_restorer.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/search/indexes/vector_search.h"

namespace slotmesh::node::search {
namespace {

class GraphRestorerTest : public testing::Test {
 protected:
  using Documents = std::map<DocId, std::vector<float>>;
  static constexpr size_t kDimensions = 8;
  static constexpr DocId kDocs = 6000;  // Their graph takes several pieces.
  static constexpr VectorOptions kOptions = {.algorithm = VectorOptions::Algorithm::kHnsw,
                                             .dimensions = kDimensions,
                                             .links = 8,
                                             .ef_construction = 30};

  static bool IsOver() { return true; }
  template <typename Job>
  static bool Slice(Job& job, bool (Job::*run)(Budget&)) {
    Budget budget(IsOver, 0);
    return (job.*run)(budget);
  }
  template <typename Job>
  static void RunToEnd(Job& job, bool (Job::*run)(Budget&)) {
    while (!Slice(job, run)) continue;
  }

  std::vector<float> Draw() {
    std::vector<float> numbers(kDimensions);
    for (float& number : numbers) number = std::normal_distribution<float>()(random_);
    return numbers;
  }
  // Some documents share a vector, and some have one twice.
  void Build(DocId count) {
    for (DocId doc = 0; doc < count; ++doc) {
      const std::vector<float> vector = doc % 50 == 49 ? docs_[doc - 1] : Draw();
      docs_[doc] = vector;
      if (doc % 70 == 0) docs_[doc].insert(docs_[doc].end(), vector.begin(), vector.end());
      original_.Put(doc, docs_[doc], std::nullopt);
    }
    RunToEnd(original_, &VectorIndex::Maintain);
  }
  static std::vector<std::string> PiecesOf(const VectorIndex& index) {
    const VectorIndex::FrozenGraph graph = index.Freeze();
    std::vector<std::string> pieces;
    for (GraphWriter writer("name"); writer.nodes() < (*graph)->size();) {
      if (auto piece = writer.WriteNode(**graph)) pieces.push_back(*std::move(piece));
    }
    return pieces;
  }
  void DeleteShare(double share) {
    std::erase_if(docs_, [&](const auto&) { return std::bernoulli_distribution(share)(random_); });
  }

  // Puts the documents in random order. With `churns`, others come and go between the slices.
  void Restore(std::vector<std::string> pieces, bool churns = false) {
    std::vector<StoredGraph> graphs = GroupPieces(std::move(pieces));
    restored_.emplace(kOptions);
    GraphRestorer restorer(
        std::make_shared<StoredGraph>(graphs.empty() ? StoredGraph() : std::move(graphs[0])),
        [this](std::string_view outcome) { outcome_ = outcome; });
    restorer.Attach(*restored_);
    RunToEnd(restorer, &GraphRestorer::AddNodes);
    std::vector<Documents::value_type*> order;
    for (auto& document : docs_) order.push_back(&document);
    std::shuffle(order.begin(), order.end(), random_);
    for (const auto* document : order) restored_->Put(document->first, document->second, {});
    for (DocId next = kDocs; !Slice(restorer, &GraphRestorer::Finish);) {
      if (!churns || random_() % 20 != 0) continue;
      EXPECT_TRUE(Slice(*restored_, &VectorIndex::Maintain));
      auto old = docs_.extract(std::next(docs_.begin(), random_() % docs_.size()));
      docs_[next] = random_() % 2 == 0 ? old.mapped() : Draw();
      restored_->Put(next, docs_[next], old.key());
      ++next;
    }
    restored_->CheckInvariants();
  }

  static std::set<DocId> Nearest(const VectorIndex& index, const VectorQuery& query) {
    VectorSearch search(index, query, nullptr);
    RunToEnd(search, &VectorSearch::Run);
    std::set<DocId> docs;
    for (const VectorHit& hit : search.hits()) docs.insert(hit.doc);
    return docs;
  }
  // The share of the true neighbours among `docs_` that the index finds.
  double Recall(const VectorIndex& index, bool exact = false) {
    VectorIndex truth({.dimensions = kDimensions});
    for (const auto& [doc, vectors] : docs_) truth.Put(doc, vectors, std::nullopt);
    size_t found = 0;
    size_t all = 0;
    for (int i = 0; i < 200; ++i) {
      const VectorQuery query = {.vector = Draw(), .count = 10, .ef_runtime = 20, .exact = exact};
      const std::set<DocId> hits = Nearest(index, query);
      for (const DocId doc : hits) EXPECT_TRUE(docs_.contains(doc));
      for (const DocId doc : Nearest(truth, query)) {
        found += hits.count(doc);
        ++all;
      }
    }
    return static_cast<double>(found) / static_cast<double>(all);
  }
  void ExpectSoundAfterMaintenance() {
    EXPECT_EQ(Recall(*restored_, /*exact=*/true), 1);
    RunToEnd(*restored_, &VectorIndex::Maintain);
    restored_->CheckInvariants();
    EXPECT_EQ(restored_->GarbageBytes(), 0);
    EXPECT_GT(Recall(*restored_), 0.95);
  }

  std::mt19937 random_{92};
  Documents docs_;
  VectorIndex original_{kOptions};
  std::optional<VectorIndex> restored_;
  std::string outcome_;
};

TEST_F(GraphRestorerTest, TheSameDocumentsGetTheSameGraphWithoutLinking) {
  Build(kDocs);
  const std::vector<std::string> pieces = PiecesOf(original_);
  ASSERT_GT(pieces.size(), 1);
  Restore(pieces);
  EXPECT_THAT(outcome_, testing::EndsWith("0 are gone, and 0 are new."));
  EXPECT_EQ(restored_->link_backlog() + restored_->GarbageBytes(), 0);
  EXPECT_EQ(PiecesOf(*restored_), pieces);
  ExpectSoundAfterMaintenance();
  EXPECT_EQ(restored_->graph_changes(), 0);
}

TEST_F(GraphRestorerTest, AStaleGraphIsUsefulAtOnceAndIsRepaired) {
  Build(kDocs);
  DeleteShare(0.3);
  Restore(PiecesOf(original_), /*churns=*/true);
  EXPECT_THAT(outcome_, testing::StartsWith("is restored"));
  EXPECT_LT(restored_->link_backlog(), kDocs / 20);
  EXPECT_GT(Recall(*restored_), 0.93);
  ExpectSoundAfterMaintenance();
}

TEST_F(GraphRestorerTest, AGraphThatHasLostTooManyVectorsIsLinkedAgain) {
  Build(kDocs);
  DeleteShare(0.5);
  Restore(PiecesOf(original_), /*churns=*/true);
  EXPECT_THAT(outcome_, testing::HasSubstr("stored vectors are gone"));
  EXPECT_EQ(restored_->graph_size(), 0);
  ExpectSoundAfterMaintenance();
}

TEST_F(GraphRestorerTest, EachDamageIsNoticed) {
  Build(kDocs);
  const std::vector<std::string> whole = PiecesOf(original_);
  for (int kind = 0; kind < 12; ++kind) {
    std::vector<std::string> pieces = whole;
    std::string& piece = pieces[random_() % pieces.size()];
    if (kind == 0) pieces.pop_back();
    if (kind == 1) pieces.insert(pieces.begin() + 1, whole.back().substr(0, 12));
    if (kind == 2) piece.resize(piece.size() / 2);
    if (kind > 2) piece[20 + random_() % (piece.size() - 20)] ^= 1 << random_() % 8;
    Restore(std::move(pieces));
    EXPECT_THAT(outcome_, testing::HasSubstr("damaged or incomplete")) << kind;
    EXPECT_EQ(restored_->graph_size() + restored_->GarbageBytes(), 0) << kind;
  }
  ExpectSoundAfterMaintenance();
}

TEST_F(GraphRestorerTest, AFrozenGraphKeepsItsLinksWhileItsDocumentsChange) {
  Build(500);
  const std::vector<std::string> before = PiecesOf(original_);
  VectorIndex::FrozenGraph frozen = original_.Freeze();
  for (DocId doc = 0; doc < 100; ++doc) original_.Put(doc, docs_[doc] = Draw(), doc);
  RunToEnd(original_, &VectorIndex::Maintain);
  EXPECT_EQ(PiecesOf(original_), before);
  EXPECT_GT(Recall(original_), 0.95);
  frozen.reset();
  RunToEnd(original_, &VectorIndex::Maintain);
  EXPECT_EQ(original_.link_backlog(), 0);
  frozen = original_.Freeze();
  Slice(original_, &VectorIndex::FreeInSlices);
  EXPECT_EQ(*frozen, nullptr);
}

TEST_F(GraphRestorerTest, Version1StillLoads) {
  for (DocId doc = 0; doc < 4; ++doc) {
    docs_[doc].assign(kDimensions, 1);
    docs_[doc][doc] = 2;
  }
  Restore({absl::HexStringToBytes(
      "01046e616d65040039b610ce1a63671a0100007f55c2c3679e84b10001000af2eb73cdad25670102000101009561"
      "f1b876b16a660003000102a23d7939")});
  EXPECT_EQ(outcome_, "is restored with 4 distinct vectors. 0 are gone, and 0 are new.");
}

}  // namespace
}  // namespace slotmesh::node::search
