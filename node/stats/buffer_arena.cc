#include "node/stats/buffer_arena.h"

#include <algorithm>
#include <string_view>

#include "node/data/size_class.h"
#include "node/stats/memory.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

void BufferArena::Open() {
  // Twice the bus's largest frame, because a string that grows may double its capacity.
  constexpr uint64_t kBlockBytesMax = 16 << 20;
  index_ = AllocatorNumber("arenas.create");
  if (!index_.has_value()) return;
  const uint64_t cached_bytes_max = AllocatorNumber("arenas.tcache_max").value_or(kBlockBytesMax);
  const auto add_classes = [&](std::string_view kind, std::string_view counter) {
    const uint64_t count = AllocatorNumber(StrCat("arenas.n", kind, "s")).value_or(0);
    for (uint64_t i = 0; i < count; ++i) {
      const uint64_t size = AllocatorNumber(StrCat("arenas.", kind, ".", i, ".size")).value_or(0);
      if (size != kSliceBytes && (size <= cached_bytes_max || size > kBlockBytesMax)) continue;
      measured_.push_back({size, StrCat("stats.arenas.", *index_, ".", kind, "s.", i, counter)});
    }
  };
  add_classes("bin", ".curregs");
  add_classes("lextent", ".curlextents");
}

void BufferArena::AdoptThisThread() const {
  if (index_.has_value()) AllocatorNumber("thread.arena", index_);
}

void BufferArena::PrepareHandover(std::string& bytes) {
  if (RoundToSizeClass(bytes.capacity() + 1) == kSliceBytes) bytes.reserve(kSliceBytes);
}

uint64_t BufferArena::Measure() const {
  uint64_t total = 0;
  for (const auto& [block_bytes, counter] : measured_) {
    const uint64_t bytes = block_bytes * AllocatorNumber(counter).value_or(0);
    total += block_bytes == kSliceBytes ? std::min(bytes, kSlicesBytesMax) : bytes;
  }
  return total;
}

}  // namespace slotmesh::node
