// An array whose elements each own a Block in their field `block`, such as the layers of a filter.
// It counts and relocates the memory of all. Elements are moved with memcpy. Thread-compatible.
#ifndef SLOTMESH_NODE_RECORDS_BLOCK_LIST_H_
#define SLOTMESH_NODE_RECORDS_BLOCK_LIST_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "node/data/memory_mover.h"
#include "node/records/block.h"

namespace slotmesh::node {

template <typename T>
class BlockList {
 public:
  BlockList() = default;
  BlockList(const BlockList&) = delete;
  BlockList& operator=(const BlockList&) = delete;
  ~BlockList() { std::destroy(begin(), end()); }

  size_t size() const { return array_.size() / sizeof(T); }
  T* begin() { return array_.As<T>().data(); }
  const T* begin() const { return array_.As<T>().data(); }
  T* end() { return begin() + size(); }
  const T* end() const { return begin() + size(); }
  T& operator[](size_t index) { return begin()[index]; }
  const T& operator[](size_t index) const { return begin()[index]; }
  T& back() { return end()[-1]; }
  const T& back() const { return end()[-1]; }

  void Append(T element) {
    block_bytes_ += element.block.allocated_bytes();
    array_.Resize(array_.size() + sizeof(T));
    std::construct_at(&back(), std::move(element));
  }
  void RemoveLast() {
    block_bytes_ -= back().block.allocated_bytes();
    std::destroy_at(&back());
    array_.Resize(array_.size() - sizeof(T));
  }
  void Remove(T& element) {
    std::rotate(&element, &element + 1, end());
    RemoveLast();
  }
  // The only way in which an element's block may change its size.
  void ResizeBlock(T& element, size_t size) {
    block_bytes_ -= element.block.allocated_bytes();
    element.block.Resize(size);
    block_bytes_ += element.block.allocated_bytes();
  }

  size_t allocated_bytes() const { return array_.allocated_bytes() + block_bytes_; }
  // Moves the blocks of some elements from *next on. Returns true after the last.
  bool Relocate(MemoryMover& mover, uint64_t* next) {
    if (*next == 0) array_.Relocate(mover);
    for (size_t moved = 0; moved < kRebuiltElementsMax && *next < size(); ++moved) {
      begin()[(*next)++].block.Relocate(mover);
    }
    return *next >= size();
  }

 private:
  Block array_;
  size_t block_bytes_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_RECORDS_BLOCK_LIST_H_
