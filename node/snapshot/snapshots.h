// Snapshots: point-in-time walks over slots. Only modules' values need a fork (child_encoder.h).
//
// A walk is cut between two transactions: what it hands out is every key of its slots as it was at
// that moment, each exactly once, however much is written meanwhile; begin_offset() is the
// journal's offset of the same moment, so snapshot plus journal from there is the state of any
// later moment. The engine thread advances it in slices; a bucket (4.5 keys on average) that a
// write is about to change is handed out first. Nothing is copied or marked at the start: beginning
// a walk costs the same for an empty node and for one with a billion keys. Whole tables that a
// flush throws away during a walk are kept by the walk until they are handed out.
//
// Entries are handed out by reference for the length of the call: the consumer copies or encodes
// what it needs (SAFETY 25). The same walk serves slot migration, BGSAVE, AOF rewriting and full
// resynchronisation.
//
// A consumer may take big values in parts. From then on until its last part such a value stays as
// it is: requests that can wait are told to (MustWait), which makes the value the next to be handed
// out; for a writer that cannot wait the rest is handed out at once (SAFETY 26). A value that
// nobody waits for takes its turn.
//
// A walk follows a whole database through SWAPDB. It reports the keys under the index and slot that
// the database had at the cut.
//
// Several walks may run at a time if they share no slot; a caller that is refused tries again
// later. While a walk runs, its tables grow but do not shrink.
//
// Engine thread only. Snapshots borrows keyspace and journal, walks borrow their consumer; walks go
// before Snapshots, Snapshots before the keyspace. Invariants: a table is being walked by at most
// one walk; a table made after the cut is never walked.
#ifndef SLOTMESH_NODE_SNAPSHOT_SNAPSHOTS_H_
#define SLOTMESH_NODE_SNAPSHOT_SNAPSHOTS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "node/journal/journal.h"
#include "node/keyspace/big_value_gate.h"
#include "node/keyspace/keyspace.h"
#include "node/snapshot/child_encoder.h"
#include "node/types/module_values.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

// One key of a snapshot.
struct SnapshotItem {
  int database;  // Its number when the walk began.
  int slot;
  // As it was at the cut, expiry included. A key whose expiry has passed is handed out too. Valid
  // during the call.
  const Entry& entry;
};

class SnapshotConsumer {
 public:
  virtual ~SnapshotConsumer() = default;
  // Must not change the keyspace. Cannot refuse: a write may be waiting for it.
  virtual void OnEntry(const SnapshotItem& item) = 0;
  // The value is to come in parts: by OnPart, again and again, until that says it has all. Other
  // entries, other big ones too, may come whole in between.
  virtual bool TakesInParts(const Entry&) const { return false; }
  virtual bool OnPart(const SnapshotItem& item) { return OnEntry(item), true; }
  // Somebody waits for a big value: asked for more than it wants, it had better take that.
  virtual void OnAwaited() {}
  // Output of SnapshotWalk::EncodeInChild. Never comes between the parts of a big value.
  // Whole entries may come before the first piece and between any two.
  virtual void OnEncoded(EncodedPiece) {}
  // False pauses Step (buffers are full). Writes go on handing out what they change.
  virtual bool WantsMore() const { return true; }
};

class SnapshotWalk;

class Snapshots : public BigValueGate, private ChangeGuard {
 public:
  Snapshots(Keyspace& keyspace, const Journal& journal);
  // REQUIRES: all walks have gone.
  ~Snapshots() override;
  Snapshots(const Snapshots&) = delete;
  Snapshots& operator=(const Snapshots&) = delete;

  // Begins a walk over all keys (no `slots`) or those of some slots in all databases. Unavailable
  // if another walk has one of the slots. REQUIRES: not within a unit of the journal; without
  // cluster mode, no `slots`.
  absl::StatusOr<std::unique_ptr<SnapshotWalk>> Begin(std::optional<slots::SlotSet> slots,
                                                      SnapshotConsumer& consumer);
  size_t running() const { return walks_.size(); }

  // BigValueGate.
  bool MustWait(int database, const HashedKey& key) override;
  bool ReadsModuleValues() const override;
  // Called when those that wait may try again.
  void set_on_released(std::function<void()> on_released) { on_released_ = std::move(on_released); }
  // Called when a walk over all keys begins, whose consumer is about to read on in the journal,
  // maybe.
  void set_on_cut(std::function<void()> on_cut) { on_cut_ = std::move(on_cut); }

 private:
  friend class SnapshotWalk;

  void BeforeChange(const Database& database, SlotTable& table, uint64_t hash) override;
  void OnDetached(const Database& database, std::unique_ptr<SlotTable>& table) override;
  // The walk that covers this slot of the database, or null.
  SnapshotWalk* WalkOf(const Database& database, int slot) const;
  bool Overlaps(const SnapshotWalk& walk, const std::optional<slots::SlotSet>& slots) const;
  void Remove(SnapshotWalk* walk);

  Keyspace& keyspace_;
  const Journal& journal_;
  std::vector<SnapshotWalk*> walks_;
  std::function<void()> on_released_;
  std::function<void()> on_cut_;
};

class SnapshotWalk {
 public:
  // Aborts the walk unless it is done.
  ~SnapshotWalk();
  SnapshotWalk(const SnapshotWalk&) = delete;
  SnapshotWalk& operator=(const SnapshotWalk&) = delete;

  enum class ChildShare : uint8_t { kNothing, kModuleValues, kAllEntries };
  // Leaves `share` to a forked child, which runs `encode`. The child's output reaches
  // SnapshotConsumer::OnEncoded. Another thread calls `on_ready` when Step can resume. False if
  // there is no child; the share is then handed out as entries. REQUIRES: nothing has changed
  // since Begin.
  bool EncodeInChild(ModuleValues& modules, ChildShare share,
                     absl::FunctionRef<void(ChildEncoder::Send)> encode,
                     std::function<void()> on_ready);
  // Visits the child's share, including what the child itself has written. Call in the child.
  void ForEachOfChild(absl::FunctionRef<void(const SnapshotItem&)> visit) const;
  bool has_child() const { return child_ != nullptr; }
  // True if Step can do nothing before `on_ready` is called.
  bool awaits_child() const { return ChildIsNext() && !child_->ready(); }
  // An error if the walk ended because its child failed.
  const absl::Status& status() const { return status_; }

  // Hands out more, until `out_of_time` says so (asked every 16 buckets), the consumer wants no
  // more, or all is done. True when done.
  bool Step(absl::FunctionRef<bool()> out_of_time);
  bool done() const { return done_; }
  // Hands out the key's bucket now, unless that was done: before a stream carries a command that
  // reads the key without changing it.
  void SaveNow(int database, const HashedKey& key);
  // Stops; nothing more is handed out. O(slots).
  void Abort();

  // The journal's offset at the cut.
  uint64_t begin_offset() const { return begin_offset_; }
  // Keys handed out by steps, and early because of writes.
  uint64_t walked() const { return walked_; }
  uint64_t saved_early() const { return saved_early_; }
  // A request waits for a big value.
  bool waited_for() const { return waited_for_; }

 private:
  friend class Snapshots;

  // A database that the walk covers.
  struct Home {
    Database* database;
    int index;  // At the cut.
  };
  // A table that has left the keyspace.
  struct Detached {
    std::unique_ptr<SlotTable> table;
    int database;
    uint64_t cursor;
    bool walked = false;
  };
  // A value that is handed out in parts, or is to be.
  struct Big {
    SnapshotItem Item() const { return {database, slot, *entry}; }

    int database;
    int slot;
    const SlotTable* table;
    uint64_t hash;
    const Entry* entry;
    bool begun = false;
  };

  SnapshotWalk(Snapshots& owner, std::optional<slots::SlotSet> slots, SnapshotConsumer& consumer,
               uint16_t epoch);
  bool Covers(const Database& database, int slot) const;
  int NextCovered(const Database& database, int slot) const;
  // Null for a whole database that the walk does not cover.
  const Home* FindHome(const Database& database) const;
  // The database's index at the cut. REQUIRES: the walk covers it.
  int HomeOf(const Database& database) const;
  bool Join(SlotTable& table);
  // What shares the bucket, early; with `in_parts` big values are only put in line.
  void Save(const Database& database, SlotTable& table, uint64_t hash, bool in_parts);
  void HandOut(int database, SlotTable& table, const Entry& entry, bool in_parts);
  std::deque<Big>::iterator FindBig(const SlotTable& table, uint64_t hash);
  void FinishBig(std::deque<Big>::iterator big);
  void StepBig();
  // The child goes first, so that it shares memory for a short time. Only a big value may cut in.
  bool ChildIsNext() const { return child_ != nullptr && (child_within_value_ || big_.empty()); }
  bool IsOfChild(const Entry& entry) const;
  void StepChild();
  bool PutForward(const Database& database, const HashedKey& key);
  bool MustWait(const Database& database, const HashedKey& key);
  void Release();
  void Adopt(const Database& database, std::unique_ptr<SlotTable>& table);
  bool StepDetached();
  bool StepTable();
  void Finish();

  Snapshots& owner_;
  const std::optional<slots::SlotSet> slots_;
  SnapshotConsumer& consumer_;
  uint16_t epoch_;
  uint64_t begin_offset_;
  std::vector<Home> databases_;
  // Where the next step resumes. `database_` is a position in `databases_`.
  size_t database_ = 0;
  int slot_ = 0;
  uint64_t cursor_ = 0;
  std::vector<Detached> detached_;
  std::deque<Big> big_;                  // The first one is handed out, the others are to be.
  std::unique_ptr<ChildEncoder> child_;  // Null again when all its output has been handed out.
  ChildShare child_share_ = ChildShare::kNothing;
  bool child_within_value_ = true;
  absl::Status status_;
  bool waited_for_ = false;
  bool done_ = false;
  uint64_t walked_ = 0;
  uint64_t saved_early_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SNAPSHOT_SNAPSHOTS_H_
