// Keeps a LabelIndex for each database that has time series.
//
// A single key is indexed or removed at once. Whole slots come and go without a look at their keys,
// as in a move or a flush. So a slot that has come is *scanned* in slices, and a query waits for
// that. After a slot has gone, a *sweep* removes the keys that no longer exist. A query need not
// wait for the sweep, because it looks up each key.
//
// Engine thread only. Borrows the constructor's arguments.
#ifndef SLOTMESH_NODE_SEARCH_LABELS_LIVE_LABELS_H_
#define SLOTMESH_NODE_SEARCH_LABELS_LIVE_LABELS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "absl/container/btree_set.h"
#include "node/keyspace/keyspace.h"
#include "node/search/labels/label_index.h"
#include "node/search/local/index_memory.h"
#include "node/search/local/scheduler.h"

namespace slotmesh::node::search {

class LiveLabels final : private ExtensionListener, private ScheduledTask {
 public:
  LiveLabels(Keyspace& keyspace, Scheduler& scheduler, IndexMemory& memory);
  ~LiveLabels() override;

  // Returns an index with all series of the database, or null if the budget has ended before that.
  // It is valid until the next change of any key.
  const LabelIndex* CatchUp(int database, Budget& budget);

 private:
  struct OfDatabase {
    LabelIndex index;
    // Counted from Database::first_slot(), which changes when whole databases are swapped.
    absl::btree_set<int> unscanned;
    uint64_t scan_cursor = 0;  // In the first of them.
    // A slot can go during a sweep, which then needs another.
    int sweeps_left = 0;
    std::optional<std::string> swept;  // The last key that the present sweep has seen.
    uint64_t reported_bytes = 0;
  };

  void OnPlaced(int database, const HashedKey& key, const Entry& entry) override;
  void OnLeaving(int database, const HashedKey& key, const Entry& entry) override;
  void OnSlotUnlinked(int database, int slot) override;
  void OnSlotLinked(int database, int slot) override;
  void OnSwapped(int a, int b) override;
  void Step(Budget& budget) override;

  // These two return true once they are done.
  bool Scan(int database, OfDatabase& labels, Budget& budget);
  bool Sweep(int database, OfDatabase& labels, Budget& budget);
  void Report(int database, OfDatabase& labels, uint64_t bytes);
  void Schedule(int database);

  Keyspace& keyspace_;
  IndexMemory& memory_;
  std::map<int, OfDatabase> databases_;
  absl::btree_set<int> unfinished_;  // The databases that may need a scan or a sweep.
  const LabelIndex empty_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LABELS_LIVE_LABELS_H_
