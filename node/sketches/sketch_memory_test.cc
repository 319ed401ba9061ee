#include <malloc.h>

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string>

#include "gtest/gtest.h"
#include "node/data/memory_mover.h"
#include "node/records/block.h"
#include "node/sketches/testing/sketch_helpers.h"

namespace slotmesh::node {
namespace {

// Moves every allocation, and adds up their sizes.
class MeasuringMover : public MemoryMover {
 public:
  void Free(void* memory) override { std::free(memory); }

  size_t bytes = 0;

 private:
  void* Copy(const void* memory) override {
    const size_t size = malloc_usable_size(const_cast<void*>(memory));
    bytes += size;
    return std::memcpy(std::malloc(size), memory, size);
  }
};

TEST(SketchMemoryTest, RelocationMovesAllBytesThatMemoryUsageCounts) {
  for (const uint64_t size : {20, 30'000}) {
    for (AnySketch& sketch : SketchOfEachKind(size)) {
      const ValueType& type = *sketch->type();
      SCOPED_TRACE(type.name());
      const std::string before = StoredSketch(*sketch);
      MeasuringMover mover;
      for (RelocationPlace place; !place.done;)
        sketch.reset(type.Relocate(sketch.release(), mover, &place, {}));
      EXPECT_TRUE(StoredSketch(*sketch) == before);
      EXPECT_EQ(mover.bytes, type.MemoryUsage(*sketch, 0));
    }
  }
}

TEST(SketchMemoryTest, AFailedAllocationIsAnError) {
  EXPECT_TRUE(absl::IsResourceExhausted(Block::Zeroed(size_t{1} << 62).status()));
}

}  // namespace
}  // namespace slotmesh::node
