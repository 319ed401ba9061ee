// A thread that frees what the keyspace discards.
#ifndef SLOTMESH_NODE_KEYSPACE_RECLAIMERS_H_
#define SLOTMESH_NODE_KEYSPACE_RECLAIMERS_H_

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "node/keyspace/observer.h"
#include "node/keyspace/slot_table.h"
#include "node/threads/lazy_thread.h"

namespace slotmesh::node {

// Frees on a thread that it owns. Take... by one thread, the engine's; pending() and freed() by
// any. Destruction frees what is left first.
class BackgroundReclaimer : public Reclaimer {
 public:
  // `on_start` is called on the thread when it begins. It begins with the first garbage, and stays.
  explicit BackgroundReclaimer(std::function<void()> on_start = nullptr);
  ~BackgroundReclaimer() override;
  void TakeTable(std::unique_ptr<SlotTable> table) override;
  void TakeEntry(Entry* entry) override;
  // Anything else that is expensive to free, and that only `garbage` owns.
  void TakeOther(std::shared_ptr<void> garbage);
  uint64_t pending() const;
  // Keys freed so far (INFO lazyfreed_objects).
  uint64_t freed() const;

 private:
  struct Garbage {
    std::unique_ptr<SlotTable> table;
    Entry* entry = nullptr;
    std::shared_ptr<void> other;
    uint64_t keys() const { return table != nullptr ? table->size() : 1; }
  };
  void Take(Garbage garbage);
  void Free(std::span<Garbage> batch);
  void Run(const std::function<void()>& on_start);

  mutable std::mutex mutex_;
  std::condition_variable wake_;
  std::vector<Garbage> queue_;  // Guarded by mutex_, as all below.
  uint64_t pending_ = 0;
  uint64_t freed_ = 0;
  bool stop_ = false;
  LazyThread thread_;  // The last member, because it uses the others.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_RECLAIMERS_H_
