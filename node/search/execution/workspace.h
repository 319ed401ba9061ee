// The memory and the error of one job. Its rows and groups live in arenas, so a job that ends early
// frees a few large blocks, however many rows it has. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_WORKSPACE_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_WORKSPACE_H_

#include <cstddef>
#include <memory_resource>
#include <new>
#include <string_view>
#include <utility>

#include "node/data/size_class.h"
#include "node/search/parser/first_error.h"
#include "node/search/parser/limits.h"

namespace slotmesh::node::search {

// Beyond kResultBytesMax it reports an error, but still allocates.
class RowArena final : public std::pmr::memory_resource {
 public:
  explicit RowArena(FirstError& error) : error_(error) {}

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
    if (bytes_ > 0) blocks_.release();
    bytes_ = 0;
  }
  size_t MemoryUsage() const { return heap_.bytes; }

 private:
  // Counts the blocks, which are larger than what is used of them.
  struct CountingHeap final : std::pmr::memory_resource {
    void* do_allocate(size_t size, size_t alignment) override {
      bytes += RoundToSizeClass(size);
      return std::pmr::new_delete_resource()->allocate(size, alignment);
    }
    void do_deallocate(void* block, size_t size, size_t alignment) override {
      bytes -= RoundToSizeClass(size);
      std::pmr::new_delete_resource()->deallocate(block, size, alignment);
    }
    bool do_is_equal(const memory_resource& other) const noexcept override {
      return this == &other;
    }

    size_t bytes = 0;
  };

  void* do_allocate(size_t bytes, size_t alignment) override {
    bytes_ += bytes;
    error_.CheckLimit(bytes_, kResultBytesMax, "bytes in the result");
    return blocks_.allocate(bytes, alignment);
  }
  void do_deallocate(void*, size_t, size_t) override {}
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }

  FirstError& error_;
  size_t bytes_ = 0;
  char first_block_[512];
  CountingHeap heap_;
  std::pmr::monotonic_buffer_resource blocks_{first_block_, sizeof(first_block_), &heap_};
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
