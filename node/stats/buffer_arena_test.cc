#include "node/stats/buffer_arena.h"

#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "node/stats/memory.h"

namespace slotmesh::node {
namespace {

class BufferArenaTest : public testing::Test {
 protected:
  BufferArenaTest() { gauge_.bus_buffers().Open(); }

  void RunAdopted(const std::function<void()>& task) {
    std::thread([&] {
      gauge_.bus_buffers().AdoptThisThread();
      task();
    }).join();
  }
  void AllocateAdopted(size_t count, size_t block_bytes) {
    blocks_.reserve(blocks_.size() + count);
    RunAdopted([&] {
      for (size_t i = 0; i < count; ++i) blocks_.emplace_back(block_bytes - 1, 'x');
    });
  }
  uint64_t Measure() {
    gauge_.Refresh();
    return gauge_.bus_buffers().bytes();
  }

  AllocatorGauge gauge_;
  std::vector<std::string> blocks_;
};

TEST_F(BufferArenaTest, MeasuresTheBuffersOfAnAdoptedThreadUntilAnyThreadFreesThem) {
  [[maybe_unused]] const std::string of_this_thread(1 << 20, 'x');
  AllocateAdopted(3, 80 << 10);
  AllocateAdopted(1, 8 << 20);
  EXPECT_EQ(gauge_.bus_buffers().bytes(), 0U);
  EXPECT_EQ(Measure(), (240U << 10) + (8U << 20));
  blocks_.clear();
  EXPECT_EQ(Measure(), 0U);
}

TEST_F(BufferArenaTest, OmitsBlocksThatAnotherThreadCouldReuse) {
  for (const size_t block_bytes : {64, 8 << 10, 12 << 10, 32 << 10})
    AllocateAdopted(9, block_bytes);
  AllocateAdopted(1, BufferArena::kSliceBytes);
  EXPECT_EQ(Measure(), BufferArena::kSliceBytes);
  RunAdopted([&] { BufferArena::PrepareHandover(blocks_.back()); });
  EXPECT_EQ(Measure(), 0U);
}

TEST_F(BufferArenaTest, SlicesAreMeasuredUpToALimit) {
  AllocateAdopted(BufferArena::kSlicesBytesMax / BufferArena::kSliceBytes + 9,
                  BufferArena::kSliceBytes);
  EXPECT_EQ(Measure(), BufferArena::kSlicesBytesMax);
}

}  // namespace
}  // namespace slotmesh::node
