// Compares VectorIndex and VectorSearch with a plain scan. Each slice ends at its first chance.
#include "node/search/indexes/vector_search.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <random>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "node/search/indexes/vector_index.h"

namespace slotmesh::node::search {
namespace {

class VectorSearchTest : public testing::TestWithParam<VectorOptions::Metric> {
 protected:
  using Algorithm = VectorOptions::Algorithm;
  using Metric = VectorOptions::Metric;
  static constexpr size_t kDimensions = 9;
  static constexpr DocId kDocs = 2100;  // The graph's table grows twice in steps.
  static constexpr double kRounding = 1e-4;

  static bool IsOver() { return true; }
  template <typename Job>
  static size_t CountSlices(Job& job, bool (Job::*run)(Budget&), size_t limit = SIZE_MAX) {
    for (size_t slices = 1;; ++slices) {
      Budget budget(IsOver, 0);
      if ((job.*run)(budget) || slices == limit) return slices;
    }
  }
  size_t Maintain(size_t limit = SIZE_MAX) {
    return CountSlices(*index_, &VectorIndex::Maintain, limit);
  }

  std::vector<float> Draw(size_t vectors = 1) {
    std::vector<float> numbers(vectors * kDimensions);
    for (float& number : numbers) number = std::normal_distribution<float>()(random_);
    return numbers;
  }
  void Fill(Algorithm algorithm, DocId docs) {
    model_.clear();
    index_.emplace(VectorOptions{.algorithm = algorithm,
                                 .metric = GetParam(),
                                 .dimensions = kDimensions,
                                 .links = 8,
                                 .ef_construction = 40});
    for (DocId doc = 0; doc < docs; ++doc) Put(doc, Draw());
    Maintain();
  }
  void Put(DocId doc, std::vector<float> vectors, std::optional<DocId> previous = std::nullopt) {
    index_->Put(doc, vectors, previous);
    if (previous) model_.erase(*previous);
    if (!vectors.empty()) model_[doc] = std::move(vectors);
  }
  void Remove(DocId doc) {
    index_->Remove(doc);
    model_.erase(doc);
  }
  void ChangeAtRandom() {
    const auto draw_id = [this] { return MakeDocId(random_() % 2 * 2, random_() % 1000); };
    const DocId doc = draw_id();
    const DocId previous = draw_id();
    Remove(doc);
    const bool same = model_.contains(previous) && random_() % 2 == 0;
    Put(doc, same ? model_[previous] : Draw(random_() % 4), previous);
    if (same && previous != doc && random_() % 2 == 0) Put(previous, model_[doc]);
    Maintain(1 + random_() % 60);
    if (random_() % 4 == 0) Put(doc, Draw(), doc);  // This often abandons an insertion.
  }

  static double PlainDistance(const float* a, const float* b) {
    double aa = 0;
    double ab = 0;
    double bb = 0;
    for (size_t i = 0; i < kDimensions; ++i) {
      aa += double{a[i]} * a[i];
      ab += double{a[i]} * b[i];
      bb += double{b[i]} * b[i];
    }
    if (GetParam() == Metric::kL2) return aa - 2 * ab + bb;
    return GetParam() == Metric::kCosine && ab != 0 ? 1 - ab / std::sqrt(aa * bb) : 1 - ab;
  }
  double DistanceOf(const std::vector<float>& vectors) const {
    double nearest = INFINITY;
    for (size_t at = 0; at < vectors.size(); at += kDimensions) {
      nearest = std::min(nearest, PlainDistance(query_.vector.data(), &vectors[at]));
    }
    return nearest;
  }
  std::vector<double> SortedDistances(const DocSet* allowed) const {
    std::vector<double> distances;
    for (const auto& [doc, vectors] : model_) {
      if (allowed == nullptr || allowed->Contains(doc)) distances.push_back(DistanceOf(vectors));
    }
    std::sort(distances.begin(), distances.end());
    return distances;
  }
  DocSet Sample(size_t percent) {
    DocSet docs;
    docs.Add(MakeDocId(5, 0));  // It has no vector.
    for (const auto& entry : model_) {
      if (random_() % 100 < percent) docs.Add(entry.first);
    }
    return docs;
  }

  // Runs `query_`, checks what every answer promises, and returns the share of true hits in it.
  double Recall(const DocSet* allowed = nullptr) {
    VectorSearch search(*index_, query_, allowed);
    slices_ = CountSlices(search, &VectorSearch::Run);
    const std::vector<double> all = SortedDistances(allowed);
    const size_t count = std::min<uint64_t>(query_.count.value_or(0), all.size());
    EXPECT_GE(search.hits().size(), count);
    const double bound = count == 0 ? query_.radius : all[count - 1];
    DocSet seen;
    double found = 0;
    for (const VectorHit& hit : search.hits()) {
      EXPECT_TRUE(!seen.Contains(hit.doc) && (allowed == nullptr || allowed->Contains(hit.doc)));
      seen.Add(hit.doc);
      const double distance = DistanceOf(model_.at(hit.doc));
      EXPECT_NEAR(hit.distance, distance, kRounding);
      found += distance <= bound ? 1 : 0;
    }
    const size_t expected = std::upper_bound(all.begin(), all.end(), bound) - all.begin();
    float farthest = -INFINITY;
    for (const VectorHit& hit : search.hits()) farthest = std::max(farthest, hit.distance);
    const auto is_nearer = [&](VectorHit hit) { return hit.distance < farthest; };
    if (count == 0) {
      EXPECT_LE(farthest, query_.radius);
    } else {
      EXPECT_LT(std::count_if(search.hits().begin(), search.hits().end(), is_nearer), count);
    }
    return expected == 0 ? 1 : found / static_cast<double>(expected);
  }
  // Of KNN and range queries, with random changes between them.
  double MeanRecallDuringChanges(bool exact) {
    constexpr int kQueries = 60;
    double sum = 0;
    for (int i = 0; i < kQueries; ++i) {
      for (int change = 0; change < 20; ++change) ChangeAtRandom();
      query_ = {.vector = Draw(), .count = 1 + random_() % 20, .ef_runtime = 20, .exact = exact};
      if (i % 3 == 0) {
        query_.count.reset();
        query_.radius = SortedDistances(nullptr)[random_() % 100] + kRounding;
      }
      const DocSet allowed = Sample(70);
      sum += Recall(i % 2 == 0 ? &allowed : nullptr);
    }
    index_->CheckInvariants();
    return sum / kQueries;
  }

  std::mt19937 random_{67};
  std::optional<VectorIndex> index_;
  std::map<DocId, std::vector<float>> model_;
  VectorQuery query_ = {.vector = Draw(), .count = 10, .ef_runtime = 10};
  size_t slices_ = 0;
};

INSTANTIATE_TEST_SUITE_P(Metrics, VectorSearchTest,
                         testing::Values(VectorOptions::Metric::kCosine, VectorOptions::Metric::kL2,
                                         VectorOptions::Metric::kInnerProduct));

TEST_P(VectorSearchTest, AFlatIndexIsExact) {
  Fill(Algorithm::kFlat, 300);
  EXPECT_EQ(MeanRecallDuringChanges(/*exact=*/false), 1);
  EXPECT_EQ(index_->link_backlog(), 0);
}

TEST_P(VectorSearchTest, AGraphFindsNearlyAllAndIsExactOnRequest) {
  Fill(Algorithm::kHnsw, kDocs);
  EXPECT_GT(MeanRecallDuringChanges(/*exact=*/false), 0.95);
  EXPECT_EQ(MeanRecallDuringChanges(/*exact=*/true), 1);
}

TEST_P(VectorSearchTest, FindsEachOfManyGroupsThatWereWrittenInARow) {
  constexpr DocId kGroupDocs = 200;
  Fill(Algorithm::kHnsw, 0);
  std::vector<std::vector<float>> centres;
  for (DocId doc = 0; doc < 30 * kGroupDocs; ++doc) {
    if (doc % kGroupDocs == 0) centres.push_back(Draw());
    std::vector<float> vector = Draw();
    for (size_t i = 0; i < kDimensions; ++i) vector[i] = centres.back()[i] + vector[i] / 20;
    Put(doc, std::move(vector));
  }
  Maintain();
  double sum = 0;
  for (const std::vector<float>& centre : centres) {
    query_ = {.vector = centre, .count = 10, .ef_runtime = 40};
    sum += Recall();
  }
  EXPECT_GT(sum / static_cast<double>(centres.size()), 0.95);
}

TEST_P(VectorSearchTest, ScansOnlyForSelectiveFiltersAndLargeAnswers) {
  Fill(Algorithm::kHnsw, kDocs);
  Recall();
  EXPECT_LT(slices_, 30);
  const DocSet few = Sample(3);
  EXPECT_EQ(Recall(&few), 1);
  EXPECT_LT(slices_, 10);
  query_.count = UINT64_MAX;
  EXPECT_EQ(Recall(), 1);
  EXPECT_GT(slices_, 100);
}

TEST_P(VectorSearchTest, ScansWhenAFilterExcludesEverythingNear) {
  Fill(Algorithm::kHnsw, kDocs);
  const double limit = SortedDistances(nullptr)[kDocs * 2 / 3];
  DocSet far;
  for (const auto& [doc, vectors] : model_) {
    if (DistanceOf(vectors) > limit) far.Add(doc);
  }
  EXPECT_EQ(Recall(&far), 1);
  EXPECT_LT(slices_, kDocs / 3);
}

TEST_P(VectorSearchTest, GivesAllTiesOfEqualAndOfZeroVectors) {
  Fill(Algorithm::kHnsw, 600);
  const std::vector<float> zero(kDimensions);
  const std::vector<float> common(kDimensions, 2);
  for (DocId doc = 600; doc < 900; ++doc) Put(doc, doc % 2 == 0 ? zero : common);
  for (int round = 0; round < 2; ++round) {
    for (const std::vector<float>& vector : {zero, common}) {
      query_.vector = vector;
      EXPECT_EQ(Recall(), 1) << index_->link_backlog() << " unlinked, query " << vector[0];
    }
    Maintain();
  }
}

TEST_P(VectorSearchTest, KeepsOverflowingDistancesComparable) {
  Fill(Algorithm::kHnsw, 0);
  for (DocId doc = 0; doc < 400; ++doc) {
    query_.vector = Draw();
    for (float& number : query_.vector) number *= 1e37f;
    Put(doc, query_.vector);
  }
  Maintain();
  VectorSearch search(*index_, query_, nullptr);
  CountSlices(search, &VectorSearch::Run);
  EXPECT_GE(search.hits().size(), 10);
  for (const VectorHit& hit : search.hits()) EXPECT_FALSE(std::isnan(hit.distance));
}

TEST_P(VectorSearchTest, LinksOnlyChangedVectorsAndDoesSoInSlices) {
  Fill(Algorithm::kHnsw, 300);
  Put(1000, model_[0], 0);
  EXPECT_EQ(index_->link_backlog(), 0);
  Put(1001, Draw(), 1000);
  EXPECT_EQ(index_->link_backlog(), 1);
  EXPECT_GT(Maintain(), 30);
  EXPECT_EQ(index_->link_backlog(), 0);
}

TEST_P(VectorSearchTest, ReturnsItsMemoryAfterRemovalsThatInterruptTheTablesGrowth) {
  Fill(Algorithm::kHnsw, 2048);
  EXPECT_GT(index_->MemoryUsage(), 2048 * kDimensions * sizeof(float));
  Put(2048, Draw());
  Maintain(1);
  for (DocId doc = 0; doc <= 2048; ++doc) Remove(doc);
  EXPECT_EQ(Recall(), 1);
  EXPECT_GT(index_->GarbageBytes(), index_->MemoryUsage() / 2);
  Maintain();
  EXPECT_EQ(index_->GarbageBytes(), 0);
  EXPECT_LT(index_->MemoryUsage(), sizeof(VectorIndex) + 1000);
}

TEST_P(VectorSearchTest, IsDismantledInSlices) {
  Fill(Algorithm::kHnsw, 300);
  Put(300, Draw(3));
  Maintain(5);
  Remove(0);
  EXPECT_GT(CountSlices(*index_, &VectorIndex::FreeInSlices), 300);
  EXPECT_LT(index_->MemoryUsage(), sizeof(VectorIndex) + 100);
}

}  // namespace
}  // namespace slotmesh::node::search
