// Shares the time of one index between its follower and its queries, like a fair readers-writer
// lock whose holders run in slices.
//
// The index is frozen while it has readers. A reader is admitted only at a moment at which the
// index equals the keyspace, so it sees every earlier write. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_LOCAL_LIVE_INDEX_H_
#define SLOTMESH_NODE_SEARCH_LOCAL_LIVE_INDEX_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "node/search/local/follower.h"
#include "node/search/local/scheduler.h"

namespace slotmesh::node::search {

class IndexReader {
 public:
  // The index is frozen until the reader leaves. Must not call Enter() or Leave().
  virtual void OnAdmitted() = 0;
  // The reader must stop using the index within this call. It no longer reads or waits.
  virtual void OnDismissed() = 0;

 protected:
  ~IndexReader() = default;
};

class LiveIndex : private ScheduledTask {
 public:
  // Bounds the memory of running queries. Further readers wait.
  static constexpr size_t kReadersMax = 32;
  // A longer backlog does not grow: a slice then lasts until it has indexed as many keys as were
  // written since the last one. That slows the writers down.
  static constexpr size_t kBacklogKeys = 512;

  LiveIndex(const Engine& engine, Scheduler& scheduler, IndexMemory& memory, int database,
            std::shared_ptr<const Definition> definition);

  // As in Follower.
  void OnTouched(const HashedKey& key, bool evicted);
  void OnSlotReplaced(slots::Slot slot);
  void OnAllReplaced();
  // The definition is gone. Dismisses all readers. Enter() must not follow.
  void Drop();

  // Admits the reader, within this call if the budget allows.
  void Enter(IndexReader& reader, Budget& budget);
  // For a reader that cannot wait. Dismisses the other readers if the index must catch up.
  void EnterFirst(IndexReader& reader, Budget& budget);
  void Leave(IndexReader& reader);

  const Follower& follower() const { return follower_; }
  bool is_dropped() const { return dropped_; }
  // Equal on nodes that have equal definitions.
  uint64_t digest() const { return digest_; }

 private:
  void Step(Budget& budget) override;
  bool IsMaintenanceDue() const;
  bool PrepareAdmission(Budget& budget);
  void Admit(IndexReader& reader);
  void DismissReaders();

  const Engine& engine_;
  Follower follower_;
  const uint64_t digest_;
  std::vector<IndexReader*> readers_;
  std::deque<IndexReader*> waiting_;
  int64_t frozen_at_ns_ = 0;
  int64_t busy_slices_ = 0;  // Slices for which maintenance has not had its share yet.
  size_t last_backlog_ = 0;  // After the last slice. 0 after a freeze.
  bool dropped_ = false;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LOCAL_LIVE_INDEX_H_
