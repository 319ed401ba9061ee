#include "node/sketches/sketch_types.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "node/codec/module_items.h"
#include "node/codec/type_id.h"
#include "node/sketches/t_digest.h"
#include "node/sketches/testing/sketch_helpers.h"

namespace slotmesh::node {
namespace {

std::vector<std::string> PartsOf(const Object& sketch, size_t bytes) {
  std::vector<std::string> parts;
  SerialPlace place;
  for (bool last = false; !last;) {
    RdbWriter writer(&parts.emplace_back(), /*compress=*/false);
    last = sketch.type()->SerialisePart(sketch, &place, bytes, writer);
  }
  return parts;
}

TEST(SketchTypesTest, AReplicaFromAnySnapshotEndsEqual) {
  for (const AnySketch& primary : SketchOfEachKind(20)) {
    SCOPED_TRACE(primary->type()->name());
    for (int round = 1; round < 40; ++round) {
      const AnySketch replica = LoadSketch(PartsOf(*primary, round));
      ASSERT_NE(replica, nullptr);
      ExerciseSketch(*primary, round, round);
      ExerciseSketch(*replica, round, round);
      ASSERT_EQ(StoredSketch(*replica), StoredSketch(*primary));
      ASSERT_EQ(replica->type()->MemoryUsage(*replica, 0),
                primary->type()->MemoryUsage(*primary, 0));
    }
  }
}

TEST(SketchTypesTest, LargeValuesTravelInPartsOfTheAskedSize) {
  for (const AnySketch& sketch : SketchOfEachKind(100'000)) {
    SCOPED_TRACE(sketch->type()->name());
    const std::vector<std::string> parts = PartsOf(*sketch, 200);
    for (const std::string& part : parts) ASSERT_LT(part.size(), 300u);
    const AnySketch loaded = LoadSketch(parts);
    ASSERT_NE(loaded, nullptr);
    EXPECT_TRUE(StoredSketch(*loaded) == StoredSketch(*sketch));
    EXPECT_TRUE(StoredSketch(*AnySketch(sketch->type()->Copy(*sketch))) == StoredSketch(*sketch));
  }
}

TEST(SketchTypesTest, NoTruncatedValueLoads) {
  for (const AnySketch& sketch : SketchOfEachKind(20)) {
    const std::string body = StoredSketch(*sketch);
    for (size_t size = 0; size < body.size(); ++size)
      ASSERT_EQ(LoadSketch({body.substr(0, size)}), nullptr);
  }
}

TEST(SketchTypesTest, RecoversTheSingleObservationThatRedisLeavesUnmerged) {
  std::string body;
  RdbWriter writer(&body);
  writer.Length(TypeId::Of("TDIS-TYPE", 0));
  ItemWriter items(writer);
  for (const double number : {100, 7, 7}) items.Double(number);
  for (const uint64_t number : {610, 0, 1, 0}) items.Unsigned(number);
  for (const double number : {0, 1}) items.Double(number);
  items.End();
  const AnySketch loaded = LoadSketch({body});
  ASSERT_NE(loaded, nullptr);
  const auto& digest = static_cast<TDigest&>(*loaded);
  ASSERT_EQ(digest.weight(), 1);
  EXPECT_EQ(digest.centroids()[0].mean, 7);
}

// Redis writes this after adding 5, a restart, and adding 6 and 8.
TEST(SketchTypesTest, DropsTheCentroidThatRedisKeepsForALostObservation) {
  std::string body;
  RdbWriter writer(&body);
  writer.Length(TypeId::Of("TDIS-TYPE", 0));
  ItemWriter items(writer);
  for (const double number : {100, 5, 8}) items.Double(number);
  for (const uint64_t number : {610, 3, 0, 1}) items.Unsigned(number);
  for (const double total_weight : {3, 0}) items.Double(total_weight);
  for (const double mean : {0, 6, 8}) items.Double(mean);
  for (const double weight : {0, 1, 1}) items.Double(weight);
  items.End();
  const AnySketch loaded = LoadSketch({body});
  ASSERT_NE(loaded, nullptr);
  const auto& digest = static_cast<TDigest&>(*loaded);
  EXPECT_EQ(digest.weight(), 2);
  ASSERT_EQ(digest.centroids().size(), 2);
  EXPECT_EQ(digest.centroids()[0].mean, 6);
  EXPECT_EQ(digest.centroids()[1].mean, 8);
}

}  // namespace
}  // namespace slotmesh::node
