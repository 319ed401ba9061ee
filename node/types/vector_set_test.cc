#include "node/types/vector_set.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "node/codec/rdb_writer.h"
#include "node/types/load_value.h"

namespace slotmesh::node {
namespace {

constexpr size_t kEffort = 200;

class Vectors {
 public:
  Vectors(uint32_t dimensions, size_t clusters) : dimensions_(dimensions) {
    for (size_t i = 0; i < clusters; ++i) centres_.push_back(Draw(nullptr));
  }
  // Near a centre, if there are any.
  std::vector<float> Draw() {
    return Draw(centres_.empty() ? nullptr : &centres_[random_() % centres_.size()]);
  }
  std::mt19937_64& random() { return random_; }

 private:
  std::vector<float> Draw(const std::vector<float>* centre) {
    std::normal_distribution<float> normal;
    std::vector<float> vector(dimensions_);
    for (size_t i = 0; i < vector.size(); ++i) {
      vector[i] = centre == nullptr ? normal(random_) : (*centre)[i] + normal(random_) / 4;
    }
    return vector;
  }

  const uint32_t dimensions_;
  std::mt19937_64 random_{7};
  std::vector<std::vector<float>> centres_;
};

std::string NameOf(size_t i) { return "element:" + std::to_string(i); }

std::unique_ptr<VectorSet> MakeSet(const VectorShape& shape, size_t size, Vectors& vectors) {
  auto set = std::make_unique<VectorSet>(shape);
  for (size_t i = 0; i < size; ++i) {
    set->Put(NameOf(i), set->Encode(vectors.Draw()), kEffort, vectors.random());
  }
  return set;
}

// The part of the 10 nearest that a search finds.
double Recall(const VectorSet& set, Vectors& vectors) {
  constexpr int kSearches = 100;
  constexpr size_t kNearest = 10;
  size_t found = 0;
  for (int i = 0; i < kSearches; ++i) {
    const VectorSet::Coded query = set.Encode(vectors.Draw());
    const auto hits = set.graph().Nearest(query.view(), 100, nullptr);
    for (const auto& wanted : set.graph().NearestOfAll(query.view(), kNearest, nullptr)) {
      found += std::any_of(hits.begin(), hits.end(),
                           [&](const auto& hit) { return hit.number == wanted.number; });
    }
  }
  return static_cast<double>(found) / (kSearches * kNearest);
}

std::string SerialisedVectorSet(const VectorSet& set) {
  std::string bytes;
  RdbWriter writer(&bytes);
  set.type()->Serialise(set, writer);
  return bytes;
}

std::unique_ptr<VectorSet> LoadedVectorSet(std::string_view bytes) {
  RdbReader reader(bytes);
  const absl::StatusOr<Object*> loaded = LoadValue(RdbType::kModule2, reader, {});
  if (!loaded.ok()) return nullptr;
  return std::unique_ptr<VectorSet>(static_cast<VectorSet*>(*loaded));
}

TEST(VectorSet, FindsMostOfTheNearestAmongRandomVectors) {
  Vectors vectors(32, 0);
  for (const VectorForm form : {VectorForm::kFloat, VectorForm::kInt8}) {
    const auto set = MakeSet({.dimensions = 32, .form = form}, 5000, vectors);
    set->CheckInvariants();
    EXPECT_GT(Recall(*set, vectors), 0.95) << static_cast<int>(form);
  }
}

TEST(VectorSet, FindsMostOfTheNearestAmongClusters) {
  Vectors vectors(64, 50);
  const auto set = MakeSet({.dimensions = 64}, 5000, vectors);
  EXPECT_GT(Recall(*set, vectors), 0.95);
}

TEST(VectorSet, EveryElementIsFoundAfterHalfOfThemAreGone) {
  Vectors vectors(16, 20);
  const auto set = MakeSet({.dimensions = 16, .links = 5}, 3000, vectors);
  for (size_t i = 0; i < 3000; i += 2) ASSERT_TRUE(set->Remove(NameOf(i)));
  set->CheckInvariants();
  size_t lost = 0;
  for (size_t i = 1; i < 3000; i += 2) {
    const VectorNode* const node = set->Find(NameOf(i));
    const auto hits = set->graph().Nearest(node->vector(), 100, nullptr);
    lost += std::none_of(hits.begin(), hits.end(),
                         [&](const auto& hit) { return hit.number == node->number; });
  }
  EXPECT_LE(lost, 3u);
  EXPECT_GT(Recall(*set, vectors), 0.9);
}

TEST(VectorSet, ANewElementGetsAsManyLinksAsTheSetWasMadeFor) {
  Vectors vectors(3, 0);
  VectorSet set({.dimensions = 3, .links = 8});
  const VectorShape& shape = set.shape();
  for (size_t i = 0; i < 1000; ++i) {
    set.Put(NameOf(i), set.Encode(vectors.Draw()), kEffort, vectors.random());
    const VectorNode& node = *set.Find(NameOf(i));
    for (int level = 0; level <= node.level(); ++level) {
      ASSERT_LE(node.links(shape, level).size(), 8u) << i << " " << level;
    }
  }
  // Later ones have linked themselves to it.
  for (size_t i = 0; i < 1000; ++i) {
    const VectorNode& node = *set.Find(NameOf(i));
    EXPECT_LE(node.links(shape, 0).size(), 16u);
    for (int level = 1; level <= node.level(); ++level) {
      EXPECT_LE(node.links(shape, level).size(), 8u);
    }
  }
}

// A thousand times the same vector must not cut off the rest.
TEST(VectorSet, EqualVectorsStayLinkedToTheOthers) {
  Vectors vectors(8, 0);
  VectorSet set({.dimensions = 8, .links = 4});
  const std::vector<float> same(8, 1);
  for (size_t i = 0; i < 1000; ++i) {
    set.Put(NameOf(i), set.Encode(same), kEffort, vectors.random());
    if (i % 10 == 0) {
      set.Put("other" + NameOf(i), set.Encode(vectors.Draw()), kEffort, vectors.random());
    }
  }
  set.CheckInvariants();
  EXPECT_EQ(set.graph().Nearest(set.Encode(same).view(), set.size(), nullptr).size(), set.size());
}

TEST(VectorSet, BehavesLikeAMap) {
  Vectors vectors(5, 0);
  VectorSet set({.dimensions = 5, .form = VectorForm::kFloat, .links = 4});
  std::map<std::string, std::vector<float>> model;
  for (int step = 0; step < 5000; ++step) {
    const std::string name = NameOf(vectors.random()() % 200);
    if (vectors.random()() % 3 == 0) {
      EXPECT_EQ(set.Remove(name), model.erase(name) == 1);
      continue;
    }
    const std::vector<float> vector = vectors.Draw();
    EXPECT_EQ(set.Put(name, set.Encode(vector), 20, vectors.random()),
              model.insert_or_assign(name, vector).second);
    if (step % 500 == 0) set.CheckInvariants();
  }
  ASSERT_EQ(set.size(), model.size());
  auto wanted = model.begin();
  set.ForEachNameFrom("", [&](std::string_view name) {
    EXPECT_EQ(name, wanted->first);
    const std::vector<float> vector = set.Decode(*set.Find(name));
    for (size_t i = 0; i < vector.size(); ++i) EXPECT_NEAR(vector[i], wanted->second[i], 1e-5);
    ++wanted;
    return true;
  });
  EXPECT_EQ(wanted, model.end());
}

TEST(VectorSet, DistancesAreThoseOfTheNumbers) {
  for (const uint32_t dimensions : {1u, 7u, 32u, 33u, 100u, 128u, 300u}) {
    Vectors vectors(dimensions, 0);
    const std::vector<float> a = vectors.Draw();
    const std::vector<float> b = vectors.Draw();
    double dot = 0;
    double squares[2] = {};
    for (size_t i = 0; i < dimensions; ++i) {
      dot += double{a[i]} * b[i];
      squares[0] += double{a[i]} * a[i];
      squares[1] += double{b[i]} * b[i];
    }
    const double distance = 1 - dot / std::sqrt(squares[0] * squares[1]);
    for (const VectorForm form : {VectorForm::kFloat, VectorForm::kInt8}) {
      const VectorSet set({.dimensions = dimensions, .form = form});
      EXPECT_NEAR(VectorDistance(set.shape(), set.Encode(a).view(), set.Encode(b).view()), distance,
                  form == VectorForm::kFloat ? 1e-5 : 0.02)
          << dimensions;
    }
  }
}

TEST(VectorSet, ReducedVectorsKeepTheirDistancesRoughly) {
  Vectors vectors(300, 5);
  const VectorSet full({.dimensions = 300, .form = VectorForm::kFloat});
  const VectorSet reduced({.dimensions = 100, .form = VectorForm::kFloat}, 300);
  for (int i = 0; i < 50; ++i) {
    const std::vector<float> a = vectors.Draw();
    const std::vector<float> b = vectors.Draw();
    EXPECT_NEAR(VectorDistance(full.shape(), full.Encode(a).view(), full.Encode(b).view()),
                VectorDistance(reduced.shape(), reduced.Encode(a).view(), reduced.Encode(b).view()),
                0.4);
  }
}

TEST(VectorSet, ComesBackFromItsSerialisedForm) {
  for (const VectorForm form : {VectorForm::kFloat, VectorForm::kInt8, VectorForm::kBit}) {
    Vectors vectors(70, 0);
    VectorSet set({.dimensions = 40, .form = form, .links = 6}, 70);
    for (size_t i = 0; i < 300; ++i) {
      set.Put(NameOf(i), set.Encode(vectors.Draw()), kEffort, vectors.random());
    }
    set.SetAttributes(NameOf(7), R"({"year": 1999})");
    const std::string bytes = SerialisedVectorSet(set);
    const auto loaded = LoadedVectorSet(bytes);
    ASSERT_NE(loaded, nullptr);
    loaded->CheckInvariants();
    EXPECT_EQ(SerialisedVectorSet(*loaded), bytes);
    EXPECT_EQ(loaded->with_attributes(), 1u);
    const std::unique_ptr<VectorSet> copy(loaded->Copy());
    copy->CheckInvariants();
    EXPECT_EQ(SerialisedVectorSet(*copy), bytes);
  }
}

}  // namespace
}  // namespace slotmesh::node
