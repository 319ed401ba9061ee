#include "node/stats/memory_sampler.h"

#include <string>
#include <thread>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

TEST(MemorySamplerTest, CountsItsOwnThreadAtOnceAndOthersWithTheNextSample) {
  constexpr size_t kOwnBytes = 64 << 10;
  constexpr size_t kOtherBytes = 16 << 20;
  MemorySampler sampler;
  const uint64_t before = sampler.Read(0).allocated_bytes;
  const std::string own(kOwnBytes, 'x');
  std::string other;
  std::thread([&] { other.resize(kOtherBytes); }).join();

  const uint64_t soon = sampler.Read(MemorySampler::kSampleMillis - 1).allocated_bytes;
  EXPECT_GE(soon, before + own.size());
  EXPECT_LT(soon, before + kOtherBytes);
  EXPECT_GE(sampler.Read(MemorySampler::kSampleMillis).allocated_bytes, before + kOtherBytes);
}

TEST(MemorySamplerTest, ALargeChangeRenewsThePageCounts) {
  MemorySampler sampler;
  std::string large(64 << 20, 'x');
  const uint64_t before = sampler.Read(0).active_bytes;
  EXPECT_GT(sampler.process_resident_bytes(), large.size());
  std::string().swap(large);
  EXPECT_LT(sampler.Read(0).active_bytes, before - (32 << 20));
}

}  // namespace
}  // namespace slotmesh::node
