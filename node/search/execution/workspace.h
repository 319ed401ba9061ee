// The memory and the error of one job. Its rows and groups live in arenas, so a job that ends early
// frees large blocks, and not each of its rows. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_WORKSPACE_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_WORKSPACE_H_

#include <algorithm>
#include <bit>
#include <cstddef>
#include <memory>
#include <memory_resource>
#include <new>
#include <string_view>
#include <utility>
#include <vector>

#include "node/data/size_class.h"
#include "node/search/parser/first_error.h"
#include "node/search/parser/limits.h"

namespace slotmesh::node::search {

// Beyond kResultBytesMax it reports an error, but still allocates.
class RowArena final : public std::pmr::memory_resource {
 public:
  explicit RowArena(FirstError& error) : error_(error) {}
  RowArena(const RowArena&) = delete;
  RowArena& operator=(const RowArena&) = delete;

  std::string_view Copy(std::string_view text) {
    if (text.empty()) return "";
    char* const copy = static_cast<char*>(allocate(text.size(), 1));
    return {copy, text.copy(copy, text.size())};
  }
  // The object is never destroyed, so it must take all its memory from this arena.
  template <typename T, typename... Arguments>
  T* New(Arguments&&... arguments) {
    return new (allocate(sizeof(T), alignof(T))) T(std::forward<Arguments>(arguments)...);
  }
  void Clear() {
    if (bytes_ == 0) return;
    blocks_.clear();
    next_ = first_block_;
    room_ = sizeof(first_block_);
    bytes_ = block_bytes_ = 0;
  }
  size_t MemoryUsage() const { return block_bytes_; }

 private:
  // Blocks grow only up to this size. The allocator can then give those of an ended query to the
  // running ones, so the process needs little more than the limit of queries' memory.
  static constexpr size_t kBlockBytesMax = 256 << 10;

  void* do_allocate(size_t bytes, size_t alignment) override {
    bytes_ += bytes;
    error_.CheckLimit(bytes_, kResultBytesMax, "bytes in the result");
    if (std::align(alignment, bytes, next_, room_) == nullptr) {
      // A large object gets a block of its own, so that the present one stays in use.
      if (bytes > kBlockBytesMax / 4) return AddBlock(bytes);
      room_ = std::max(bytes, std::min(kBlockBytesMax, std::bit_ceil(2 * bytes_)));
      next_ = AddBlock(room_);
    }
    room_ -= bytes;
    return std::exchange(next_, static_cast<char*>(next_) + bytes);
  }
  // The block suits any alignment that the arena's objects have.
  void* AddBlock(size_t bytes) {
    block_bytes_ += RoundToSizeClass(bytes);
    return blocks_.emplace_back(std::make_unique_for_overwrite<char[]>(bytes)).get();
  }
  void do_deallocate(void*, size_t, size_t) override {}
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }

  FirstError& error_;
  size_t bytes_ = 0;
  char first_block_[512];
  void* next_ = first_block_;
  size_t room_ = sizeof(first_block_);
  std::vector<std::unique_ptr<char[]>> blocks_;
  size_t block_bytes_ = 0;
};

struct Workspace {
  void EndRow() {
    row_arena.Clear();
    computed_bytes = 0;
  }
  size_t MemoryUsage() const { return job_arena.MemoryUsage() + row_arena.MemoryUsage(); }

  FirstError error;
  RowArena job_arena{error};
  RowArena row_arena{error};
  size_t computed_bytes = 0;  // For kComputedBytesMax.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_WORKSPACE_H_
