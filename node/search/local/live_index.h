// Shares one index between its IndexUpdater and its queries.
//
// A reader is *admitted* at a moment when the index equals the keyspace, so it sees every earlier
// write. It takes a Snapshot (node/search/indexes/snapshot.h) then, and holds up neither the
// updater nor later readers. A reader waits only for:
//
//   - the writes before it, and a build;
//   - the backfill after FT.ALTER, if it reads an added field;
//   - overdue maintenance of a graph, if it searches vectors. A graph cannot change while a search
//     walks it, so overlapping searches could otherwise keep new vectors unlinked for ever.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_LOCAL_LIVE_INDEX_H_
#define SLOTMESH_NODE_SEARCH_LOCAL_LIVE_INDEX_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "node/search/local/index_updater.h"
#include "node/search/local/scheduler.h"

namespace slotmesh::node::search {

class IndexReader {
 public:
  // As Request::fields_read.
  virtual size_t fields_read() const = 0;
  virtual bool searches_vectors() const = 0;

  // The reader must take its snapshot within this call. Must not call Enter() or Leave().
  virtual void OnAdmitted() = 0;
  // The reader must destroy its snapshot within this call. It has lost its place, and must not call
  // Leave().
  virtual void OnPreempted() = 0;

 protected:
  ~IndexReader() = default;
};

class LiveIndex : private ScheduledTask {
 public:
  // Once more keys than this wait, a slice lasts until it has indexed as many keys as were written
  // since the last slice. That slows the writers down, and stops the backlog from growing.
  static constexpr size_t kBacklogKeys = 512;

  // Keeps a TEMPORARY index from expiring while it exists, and counts as a use at its end.
  class Use {
   public:
    explicit Use(std::shared_ptr<LiveIndex> index) : index_(std::move(index)) { ++index_->uses_; }
    ~Use() {
      --index_->uses_;
      index_->MarkUsed();
    }
    Use(const Use&) = delete;
    Use& operator=(const Use&) = delete;

   private:
    const std::shared_ptr<LiveIndex> index_;
  };

  LiveIndex(const Engine& engine, Scheduler& scheduler, IndexMemory& memory, int database,
            std::shared_ptr<const Definition> definition);

  // As in IndexUpdater.
  void OnTouched(const HashedKey& key, bool evicted);
  void OnSlotReplaced(slots::Slot slot);
  void OnAllReplaced(GraphRestorers restorers = {});
  void OnGraphThawed();
  // Preempts all readers, because they have parsed their requests with the old definition.
  void OnFieldsAdded(std::shared_ptr<const Definition> definition);
  // The definition is gone. Preempts all readers. Enter() must not follow.
  void Drop();

  // Admits the reader, within this call if the budget allows.
  void Enter(IndexReader& reader, Budget& budget);
  // For a reader that cannot wait, as in a transaction. If the budget ends first, the reader is
  // neither admitted nor queued.
  void EnterNow(IndexReader& reader, Budget& budget);
  // Admits a reader although the index may lack documents. For FT.INFO.
  void AdmitUnfinished(IndexReader& reader, Budget& budget);
  // REQUIRES: the reader has no snapshot any more.
  void Leave(IndexReader& reader);

  // For TEMPORARY. A write counts as a use by itself.
  void MarkUsed(int64_t ago_ms = 0);
  // So much of the time since the last use does not count as idle.
  void DiscountIdleTime(int64_t nanos);
  int64_t IdleMillis() const;

  const IndexUpdater& updater() const { return updater_; }
  bool is_dropped() const { return dropped_; }
  // Equal on nodes that have equal definitions.
  uint64_t digest() const { return digest_; }

 private:
  void Step(Budget& budget) override;
  bool IsMaintenanceOverdue() const;
  // Apart from the index being current.
  bool MayAdmit(const IndexReader& reader) const;
  void Admit(IndexReader& reader);
  void AdmitWaiting();
  void DoBackgroundWork(Budget& budget);
  // `arrived` is the number of keys that were queued since the last slice.
  void LimitBacklog(size_t arrived, Budget& budget);
  void LimitPinnedGarbage();
  void ScheduleNextStep(const Budget& budget);
  void PreemptReaders();

  const Engine& engine_;
  IndexUpdater updater_;
  uint64_t digest_;
  std::vector<IndexReader*> readers_;  // Oldest first, as are those that wait.
  std::vector<IndexReader*> waiting_;
  std::optional<int64_t> blocked_since_ns_;  // Maintenance has been waiting for a walk since then.
  int64_t blocked_ns_ = 0;                   // The waiting time that is not yet made up for.
  bool begins_with_background_work_ = false;
  size_t last_backlog_ = 0;  // After the last slice, or 0 after an admission.
  int64_t used_ns_;
  size_t uses_ = 0;
  bool dropped_ = false;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LOCAL_LIVE_INDEX_H_
