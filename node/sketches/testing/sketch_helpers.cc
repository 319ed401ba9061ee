#include "node/sketches/testing/sketch_helpers.h"

#include <cmath>
#include <cstdint>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "node/codec/rdb_writer.h"
#include "node/sketches/bloom_filter.h"
#include "node/sketches/count_min.h"
#include "node/sketches/cuckoo_filter.h"
#include "node/sketches/sketch_types.h"
#include "node/sketches/t_digest.h"
#include "node/sketches/t_digest_estimates.h"
#include "node/sketches/top_k.h"
#include "node/types/module_form.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

void AddToFilter(auto& filter, std::string_view item) {
  const auto hash = filter.HashOf(item);
  if (filter.AddIfAbsent(hash) == FilterAdd::kFull) {
    if (!filter.scales() || !filter.Grow([](uint64_t bytes) { return bytes <= 1 << 20; }).ok())
      return;
    CHECK(filter.AddIfAbsent(hash) == FilterAdd::kAdded);
  }
  CHECK(filter.Contains(hash));
}

void AddToDigest(TDigest& digest, double value) {
  if (!digest.Add({&value, 1}).ok()) return;
  const double median = ValueAtPosition(digest, digest.weight() / 2);
  CHECK(median >= digest.extremes().min && median <= digest.extremes().max);
  const double position = PositionOfValue(digest, value);
  CHECK(position >= 0 && position <= digest.weight());
  CHECK(!std::isnan(TrimmedMean(digest, 0.1, 0.9)));
}

}  // namespace

std::string StoredSketch(const Object& sketch) {
  std::string body;
  RdbWriter writer(&body, /*compress=*/false);
  sketch.type()->Serialise(sketch, writer);
  return body;
}

AnySketch LoadSketch(const std::vector<std::string>& parts) {
  const ExtensionTypes types(SketchTypes().begin(), SketchTypes().end());
  const TypeSettings settings = {.extension_types = &types};
  const std::unique_ptr<ValueLoader> loader = NewModuleFormLoader(RdbType::kModule2, settings);
  for (const std::string& part : parts) {
    RdbReader reader(part);
    if (!loader->Add(reader)) return nullptr;
  }
  return AnySketch(loader->complete() ? loader->Release() : nullptr);
}

void ExerciseSketch(Object& sketch, uint64_t seed, int steps) {
  std::mt19937_64 random(seed);
  for (int step = 0; step < steps; ++step) {
    const uint64_t number = random() % 1000;
    const std::string item = std::string(number % 40, '\0') + std::to_string(number);
    if (BloomFilter::IsOf(*sketch.type())) {
      AddToFilter(static_cast<BloomFilter&>(sketch), item);
    } else if (CuckooFilter::IsOf(*sketch.type())) {
      auto& filter = static_cast<CuckooFilter&>(sketch);
      AddToFilter(filter, item);
      if (step % 3 == 0) filter.Remove(CuckooFilter::HashOf(item));
    } else if (CountMin::IsOf(*sketch.type())) {
      CHECK_GE(static_cast<CountMin&>(sketch).Add(item, number), number);
    } else if (TopK::IsOf(*sketch.type())) {
      static_cast<TopK&>(sketch).Add(item, number % 9, [](std::string_view) {});
    } else if (TDigest::IsOf(*sketch.type())) {
      AddToDigest(static_cast<TDigest&>(sketch), static_cast<double>(number) / 7);
    }
  }
}

std::vector<AnySketch> SketchOfEachKind(uint64_t size) {
  std::vector<AnySketch> all;
  all.emplace_back(BloomFilter::Create({size, {2, 0.01}}, AdmitAll)->release());
  all.emplace_back(BloomFilter::Create({size, {2, 0.01}, BloomSeed{1}}, AdmitAll)->release());
  all.emplace_back(CuckooFilter::Create(CuckooShape::For(size, 2, 20, 2), AdmitAll)->release());
  all.emplace_back(CountMin::Create({size, 2}, AdmitAll)->release());
  all.emplace_back(TopK::Create({5 + size / 100, {size, 2}}, AdmitAll)->release());
  all.emplace_back(TDigest::Create(size)->release());
  for (const AnySketch& sketch : all) ExerciseSketch(*sketch, 0, 100);
  return all;
}

}  // namespace slotmesh::node
