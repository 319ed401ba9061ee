#include "node/persist/aof_buffer.h"

#include <gtest/gtest.h>

#include <random>
#include <string>

namespace slotmesh::node {
namespace {

TEST(AofBufferTest, ChunksKeepTheOrderAndEndBetweenTexts) {
  std::mt19937 random(60);
  AofBuffer buffer;
  std::string expected;
  for (int i = 0; i < 300; ++i) {
    const size_t size = random() % (i % 50 == 0 ? 3 * AofBuffer::kChunkBytes : 100'000);
    const std::string text = std::string(size, static_cast<char>('a' + i % 26)) + '\n';
    buffer.Append(text);
    expected += text;
    ASSERT_EQ(buffer.size(), expected.size());
    ASSERT_GT(buffer.memory_bytes(), buffer.size());
  }
  EXPECT_LT(buffer.memory_bytes(), buffer.size() * 3 / 2);
  std::string taken;
  for (; !buffer.empty(); buffer.PopFront()) {
    EXPECT_TRUE(buffer.front().ends_with('\n'));
    taken += buffer.front();
  }
  EXPECT_TRUE(taken == expected);
  EXPECT_LE(buffer.memory_bytes(), MemoryOfString(AofBuffer::kChunkBytes));
}

}  // namespace
}  // namespace slotmesh::node
