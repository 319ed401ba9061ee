// Shares one index between its IndexUpdater and its queries.
//
// A query takes many slices and needs an index that does not change, but writes continue meanwhile.
// This class is a fair readers-writer lock whose holders run in slices. The index is *frozen* while
// it has readers, and changes queue up in the updater. A reader is admitted only while the index
// equals the keyspace, so it sees every earlier write. After a write, new readers therefore wait
// until the present ones have left, and neither side starves.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_LOCAL_LIVE_INDEX_H_
#define SLOTMESH_NODE_SEARCH_LOCAL_LIVE_INDEX_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "node/search/local/index_updater.h"
#include "node/search/local/scheduler.h"

namespace slotmesh::node::search {

class IndexReader {
 public:
  // The index is frozen until the reader leaves. Must not call Enter() or Leave().
  virtual void OnAdmitted() = 0;
  // The reader must stop using the index within this call. It has lost its place, and must not call
  // Leave().
  virtual void OnPreempted() = 0;

 protected:
  ~IndexReader() = default;
};

class LiveIndex : private ScheduledTask {
 public:
  // Bounds the memory of running queries. Further readers wait.
  static constexpr size_t kReadersMax = 32;
  // Once more keys than this wait, a slice lasts until it has indexed as many keys as were written
  // since the last slice. That slows the writers down, and stops the backlog from growing.
  static constexpr size_t kBacklogKeys = 512;

  LiveIndex(const Engine& engine, Scheduler& scheduler, IndexMemory& memory, int database,
            std::shared_ptr<const Definition> definition);

  // As in IndexUpdater.
  void OnTouched(const HashedKey& key, bool evicted);
  void OnSlotReplaced(slots::Slot slot);
  void OnAllReplaced();
  // The definition is gone. Preempts all readers. Enter() must not follow.
  void Drop();

  // Admits the reader, within this call if the budget allows.
  void Enter(IndexReader& reader, Budget& budget);
  // For a reader that cannot wait, as in a transaction. Preempts the other readers if the index
  // must catch up. If the budget ends first, the reader is neither admitted nor queued.
  void EnterPreempting(IndexReader& reader, Budget& budget);
  void Leave(IndexReader& reader);

  const IndexUpdater& updater() const { return updater_; }
  bool is_dropped() const { return dropped_; }
  // Equal on nodes that have equal definitions.
  uint64_t digest() const { return digest_; }

 private:
  void Step(Budget& budget) override;
  bool IsMaintenanceDue() const;
  // Catches up if the index is not frozen. Returns true if a reader may be admitted.
  bool PrepareAdmission(Budget& budget);
  void MaintainInRestOfSlice(Budget& budget);
  // `arrived` is the number of keys that were queued since the last slice.
  void LimitBacklog(size_t arrived, Budget& budget);
  void Admit(IndexReader& reader);
  void PreemptReaders();

  const Engine& engine_;
  IndexUpdater updater_;
  const uint64_t digest_;
  std::vector<IndexReader*> readers_;
  std::deque<IndexReader*> waiting_;
  int64_t frozen_at_ns_ = 0;
  int64_t busy_slices_ = 0;  // Slices of other work for which maintenance is still owed time.
  size_t last_backlog_ = 0;  // After the last slice. 0 after a freeze.
  bool dropped_ = false;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LOCAL_LIVE_INDEX_H_
