// The entries of a snapshot that have not been handed out yet. The tables' marks say which they
// are.
//
// Nothing is copied or marked at the cut, so construction costs the same for any number of keys.
// The object keeps the tables that a flush discards until it has visited them. It follows a whole
// database through SWAPDB, and reports the index and slot that the database had at the cut.
//
// Engine thread only. Borrows the keyspace. Invariants: a table belongs to at most one such object,
// and does not shrink meanwhile. A table that is made after the cut belongs to none.
#ifndef SLOTMESH_NODE_SNAPSHOT_UNSAVED_ENTRIES_H_
#define SLOTMESH_NODE_SNAPSHOT_UNSAVED_ENTRIES_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "node/keyspace/keyspace.h"
#include "node/snapshot/snapshot_consumer.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class UnsavedEntries {
 public:
  using Visit = absl::FunctionRef<void(const SnapshotItem&)>;

  // `epoch` is from Keyspace::NextWalkEpoch. Without `slots`, the object covers all keys.
  UnsavedEntries(Keyspace& keyspace, const std::optional<slots::SlotSet>& slots, uint16_t epoch);
  // Releases the tables. Takes time linear in the slots, unless Step has returned false.
  ~UnsavedEntries();
  UnsavedEntries(const UnsavedEntries&) = delete;
  UnsavedEntries& operator=(const UnsavedEntries&) = delete;

  bool Covers(const Database& database, int slot) const;
  // True if SWAPDB has given a covered whole database one of these slots, or it always had one.
  bool CoversWholeIn(const slots::SlotSet& slots) const;

  // These two require Covers(). Take returns `entry` if it was unsaved, and marks it as saved. See
  // ChangeGuard for the arguments.
  std::optional<SnapshotItem> Take(const Database& database, SlotTable& table, uint64_t hash,
                                   const Entry* entry);
  // Keeps the table if it has unsaved entries, or if the caller still uses entries of it.
  void Adopt(const Database& database, std::unique_ptr<SlotTable>& table, bool in_use);

  // Takes and visits the entries of one bucket. They stay in place until they change, or until the
  // next call. Returns false if no bucket was left.
  bool Step(Visit visit) { return StepDetached(visit) || StepTable(visit); }
  // Visits all unsaved entries, without taking them.
  void ForEach(Visit visit) const;
  // Visits all entries that the covered slots have now.
  void ForEachPresent(Visit visit) const;

 private:
  struct Home {
    Database* database;
    int index;  // At the cut.
  };
  // A table that has left the keyspace.
  struct Detached {
    std::unique_ptr<SlotTable> table;
    int database;
    uint64_t cursor;
  };

  // Null for a whole database that is not covered.
  const Home* FindHome(const Database& database) const;
  SnapshotItem ItemOf(int database, const SlotTable& table, const Entry& entry) const;
  // The first covered slot at or after `slot`, or end_slot().
  int NextCovered(const Database& database, int slot) const;
  void ForEachTable(absl::FunctionRef<void(int database, SlotTable&)> visit) const;
  // Returns true if the table may have unsaved entries.
  bool Join(SlotTable& table) const;
  bool StepDetached(Visit visit);
  void ReclaimLastDetached();
  bool StepTable(Visit visit);

  Keyspace& keyspace_;
  const std::optional<slots::SlotSet> slots_;
  const uint16_t epoch_;
  std::vector<Home> databases_;
  // Where StepTable resumes. `database_` is a position in `databases_`. `slot_` counts from the
  // database's first slot, which SWAPDB may change between two steps.
  size_t database_ = 0;
  int slot_ = 0;
  uint64_t cursor_ = 0;
  std::vector<Detached> detached_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SNAPSHOT_UNSAVED_ENTRIES_H_
