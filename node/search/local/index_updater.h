// Keeps one Index equal to the keys of its database.
//
// Indexing a document costs far more than writing it, and a command may write a key many times. The
// On methods therefore only record a change, and CatchUp() applies it later:
//
//   - A *touched* key, which was written or deleted, waits in a queue.
//   - A *stale* slot had all its keys replaced, as by a move. Its documents are removed, and then
//     its keys are scanned. Changes in it need no record until that scan begins. A new index starts
//     with all slots stale.
//
// FT.ALTER keeps the index. A *backfill* then reads each document again, and indexes those that
// have one of the added fields. The earlier fields stay complete meanwhile.
//
// After a load, the scan fills the HNSW graphs that the file has stored (graph_restorer.h).
//
// Engine thread only. Borrows the engine and the memory.
#ifndef SLOTMESH_NODE_SEARCH_LOCAL_INDEX_UPDATER_H_
#define SLOTMESH_NODE_SEARCH_LOCAL_INDEX_UPDATER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "node/engine/engine.h"
#include "node/search/execution/document_filter.h"
#include "node/search/execution/index_info.h"
#include "node/search/indexes/graph_restorer.h"
#include "node/search/indexes/index.h"
#include "node/search/local/index_memory.h"
#include "node/search/local/touched_keys.h"
#include "slots/slot_set.h"

namespace slotmesh::node::search {

// The slots in which this database keeps its keys. A whole database has one slot of its own.
slots::SlotSet SlotsOfDatabase(const Keyspace& keyspace, int database);

using GraphRestorers = std::map<FieldId, GraphRestorer>;

class IndexUpdater {
 public:
  IndexUpdater(const Engine& engine, IndexMemory& memory, int database,
               std::shared_ptr<const Definition> definition);
  ~IndexUpdater();
  IndexUpdater(const IndexUpdater&) = delete;
  IndexUpdater& operator=(const IndexUpdater&) = delete;

  // REQUIRES: the index covers the key. `evicted` is also true for an expired key.
  void OnTouched(const HashedKey& key, bool evicted);
  void OnSlotReplaced(slots::Slot slot);
  // The new index takes the graphs of these restorers.
  void OnAllReplaced(GraphRestorers restorers);
  // REQUIRES: the definition only adds fields, and the index has no Snapshot.
  void OnFieldsAdded(std::shared_ptr<const Definition> definition);
  void OnSnapshotEnded() { needs_maintenance_ |= index_->has_pinned_garbage(); }
  void OnGraphThawed() { needs_maintenance_ = true; }

  // The following four change the index. CatchUp() returns true once IsCurrent().
  bool CatchUp(Budget& budget);
  // Indexes touched keys until at most `backlog` are left, even after the budget has ended.
  void ReduceBacklog(size_t backlog, Budget& budget);
  // Returns true once all fields are complete.
  bool Backfill(Budget& budget);
  // Compacts the index and links its vectors. Queries need not wait for it. REQUIRES: the index is
  // not walked.
  void Maintain(Budget& budget);

  // True if the index has exactly the documents that the database has now.
  bool IsCurrent() const;
  // True while a scan or backfill pauses, because the node or the whole database is a tenth above
  // its limit. That margin lets a full node rebuild the index that it had before a restart.
  bool LacksMemory() const;

  // False if the index's FILTER rejects the entry.
  bool PassesFilter(const Entry& entry, Budget& budget) const {
    return filter_ == nullptr || filter_->Accepts(entry, engine_.now_ms, budget);
  }
  // Without the idle time. The numbers are estimates.
  IndexStatus Progress() const;

  const Index& index() const { return *index_; }
  // Empty once the index has its graphs.
  const GraphRestorers& restorers() const { return restorers_; }
  const std::shared_ptr<const Definition>& definition() const { return definition_; }
  int database() const { return database_; }
  slots::Slot SlotOf(const HashedKey& key) const {
    return is_whole_database_ ? database_ : key.slot;
  }
  uint64_t counted_bytes() const { return reported_.counted; }
  size_t backlog() const { return touched_.size(); }
  bool is_scanning() const { return scanning_; }
  // So many fields, from the first on, need no backfill.
  size_t complete_fields() const { return complete_fields_; }
  bool is_backfilling() const { return complete_fields_ < definition_->fields.size(); }
  bool needs_maintenance() const { return needs_maintenance_ && !needs_rebuild_; }

 private:
  const Database& keys() const { return std::as_const(engine_.keyspace).database(database_); }
  // These three return true once they are done.
  bool Scan(Budget& budget);
  bool RemoveStale(Budget& budget);
  bool ScanStale(Budget& budget);
  void UpdateOldest(Budget& budget);
  // Returns false if there is no key.
  bool UpdateIfAny(const std::optional<std::string>& key, Budget& budget);
  void Update(const HashedKey& key, Budget& budget);
  void MeasureMemory();
  void ReportMemory();

  const Engine& engine_;
  IndexMemory& memory_;
  const int database_;
  const bool is_whole_database_;
  std::shared_ptr<const Definition> definition_;
  const std::unique_ptr<DocumentFilter> filter_;  // Null without a FILTER.
  std::unique_ptr<Index> index_;
  GraphRestorers restorers_;    // They are attached to `index_` unless `needs_rebuild_`.
  bool needs_rebuild_ = false;  // CatchUp() must replace the index with an empty one.
  bool scanning_ = true;        // A slot is stale, or is being scanned.
  bool needs_maintenance_ = false;
  TouchedKeys touched_;

  slots::SlotSet stale_;     // Their scans have not begun.
  slots::SlotSet removing_;  // The slots whose documents `removal_cursor_` is removing.
  DocId removal_cursor_ = 0;
  slots::Slot scan_slot_ = 0;
  uint64_t scan_cursor_ = 0;  // 0 between two slots.
  uint64_t scanned_in_slot_ = 0;

  size_t complete_fields_;
  DocId backfill_cursor_ = 0;
  uint64_t backfilled_ = 0;

  IndexBytes measured_;
  IndexBytes reported_;
  uint64_t documents_ = 0;  // At the time of `measured_`.
  uint64_t evicted_ = 0;    // An estimate of those that are evicted, and wait in `touched_`.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LOCAL_INDEX_UPDATER_H_
