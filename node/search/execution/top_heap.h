// Keeps the least items of a stream, and then sorts them in slices. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_TOP_HEAP_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_TOP_HEAP_H_

#include <algorithm>
#include <cstddef>
#include <functional>
#include <vector>

#include "node/search/indexes/budget.h"
#include "node/search/indexes/memory_of.h"

namespace slotmesh::node::search {

template <typename Item, typename Less = std::less<>>
class TopHeap {
 public:
  explicit TopHeap(size_t capacity, Less less = {}) : capacity_(capacity), less_(less) {}

  size_t size() const { return items_.size(); }
  size_t MemoryUsage() const { return MemoryOf(items_); }
  bool full() const { return unsorted_ == capacity_; }
  // REQUIRES: size() > 0.
  const Item& worst() const { return items_.front(); }

  // If the heap is full, the item replaces worst(). REQUIRES: a capacity above 0.
  void Add(const Item& item) {
    if (full()) return ReplaceWorst(item);
    if (size() == items_.capacity()) {
      items_.reserve(std::min(capacity_, kGrowth * std::max<size_t>(size(), 1)));
    }
    items_.push_back(item);
    std::push_heap(items_.begin(), items_.end(), less_);
    ++unsorted_;
  }

  // Visits the items in ascending order. No Add() may follow.
  template <typename Visit>
  bool Drain(Budget& budget, const Visit& visit) {
    // Unlike std::sort, a heap sort can pause after each item.
    while (unsorted_ > 1) {
      std::pop_heap(items_.begin(), items_.begin() + unsorted_, less_);
      --unsorted_;
      if (!budget.Spend(kPopNanos)) return false;
    }
    while (visited_ < size()) {
      visit(items_[visited_++]);
      if (!budget.Spend(kPopNanos)) return false;
    }
    return true;
  }

 private:
  // A slice cannot end while the vector grows. On the way to a million items, this factor copies at
  // most 65,536 at once.
  static constexpr size_t kGrowth = 16;
  static constexpr int64_t kPopNanos = 200;

  // Sifts the item down from the root, which saves a push after std::pop_heap.
  void ReplaceWorst(const Item& item) {
    size_t hole = 0;
    for (size_t child = 1; child < unsorted_; child = 2 * hole + 1) {
      if (child + 1 < unsorted_ && less_(items_[child], items_[child + 1])) ++child;
      if (!less_(item, items_[child])) break;
      items_[hole] = items_[child];
      hole = child;
    }
    items_[hole] = item;
  }

  const size_t capacity_;
  const Less less_;
  std::vector<Item> items_;
  size_t unsorted_ = 0;  // So many items at the front form the heap.
  size_t visited_ = 0;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_TOP_HEAP_H_
