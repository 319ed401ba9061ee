#include "node/persist/chunk_packer.h"

#include <random>
#include <string>

#include "gtest/gtest.h"
#include "node/codec/rdb_writer.h"

namespace slotmesh::node {
namespace {

class ChunkPackerTest : public testing::Test {
 protected:
  // A chunk of 200 strings of 100 bytes, and one of `long_bytes` equal bytes.
  RdbChunk Chunk(bool random, size_t long_bytes = 0) {
    RdbChunk chunk;
    RdbWriter writer(&chunk.bytes, &chunk.strings);
    for (int i = 0; i < 200; ++i) {
      std::string value(100, 'x');
      for (char& byte : value) byte = random ? static_cast<char>(random_()) : byte;
      writer.String(value);
    }
    writer.String(std::string(long_bytes, 'x'));
    return chunk;
  }
  size_t SavedOf(const RdbChunk& chunk) { return chunk.bytes.size() - packer_.Pack(chunk).size(); }

  std::mt19937 random_{1};
  ChunkPacker packer_;
};

TEST_F(ChunkPackerTest, StringsThatShrinkAreAllCompressed) {
  const RdbChunk chunk = Chunk(/*random=*/false, 10'000);
  std::string wanted;
  PackStrings(chunk.bytes, chunk.strings, &wanted);
  for (int i = 0; i < 100; ++i) ASSERT_EQ(packer_.Pack(chunk), wanted);
}

TEST_F(ChunkPackerTest, ALongStringIsCompressedAmongRandomOnes) {
  for (int i = 0; i < 100; ++i) {
    ASSERT_EQ(SavedOf(Chunk(/*random=*/true)), 0U);
    if (i % 7 != 0) continue;
    ASSERT_GT(SavedOf(Chunk(/*random=*/true, 10'000)), 9000U);
  }
}

TEST_F(ChunkPackerTest, CompressionPausesAfterRandomStringsAndSoonResumes) {
  for (int i = 0; i < 100; ++i) SavedOf(Chunk(/*random=*/true));
  int skipped = 0;
  while (SavedOf(Chunk(/*random=*/false)) == 0)
    ASSERT_LE(++skipped, ChunkPacker::kSkippedChunksMax);
  EXPECT_GT(skipped, 0);
  EXPECT_GT(SavedOf(Chunk(/*random=*/false)), 0U);
}

}  // namespace
}  // namespace slotmesh::node
