// A Reclaimer without a thread, so that a test decides when discarded keys are freed.
//
// Engine thread only. It owns the keys and tables that it has taken.
#ifndef SLOTMESH_NODE_KEYSPACE_TESTING_SLICED_RECLAIMER_H_
#define SLOTMESH_NODE_KEYSPACE_TESTING_SLICED_RECLAIMER_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <utility>

#include "node/keyspace/observer.h"
#include "node/keyspace/slot_table.h"

namespace slotmesh::node {

class SlicedReclaimer : public Reclaimer {
 public:
  ~SlicedReclaimer() override {
    for (Entry* entry : entries_) Entry::Free(entry);
  }

  void TakeTable(std::unique_ptr<SlotTable> table) override {
    pending_ += table->size();
    tables_.push_back(std::move(table));
  }

  void TakeEntry(Entry* entry) override {
    ++pending_;
    entries_.push_back(entry);
  }

  // Frees the keys of `buckets` buckets, or as many single entries. True if nothing is left.
  bool Step(uint32_t buckets) {
    for (; buckets > 0 && !entries_.empty(); --buckets) {
      Entry::Free(entries_.front());
      entries_.pop_front();
      --pending_;
    }
    for (; buckets > 0 && !tables_.empty(); --buckets) {
      SlotTable& table = *tables_.front();
      const uint64_t before = table.size();
      const bool done = table.Drain(1, &Entry::Free);
      pending_ -= before - table.size();
      if (done) tables_.pop_front();
    }
    return entries_.empty() && tables_.empty();
  }

  // The number of keys that are not freed yet.
  uint64_t pending() const { return pending_; }

 private:
  std::deque<std::unique_ptr<SlotTable>> tables_;
  std::deque<Entry*> entries_;
  uint64_t pending_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_TESTING_SLICED_RECLAIMER_H_
