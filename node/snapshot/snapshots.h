// Snapshots: point-in-time walks over slots, for saves, rewrites, full syncs, moves and backups.
//
// A walk is cut between two transactions. It hands out every key of its slots as it was at that
// moment, exactly once, however much is written meanwhile (SAFETY 25). The engine advances it in
// slices, and big values go in parts. A write hands out its own key first.
//
// A walk does not fork while that stays cheap (snapshot_limits.h). Otherwise a child takes over all
// that is left, which is a handover (SAFETY 26). The causes are a write to a huge unsaved value, a
// huge element, a consumer that writes have flooded, a flush under maxmemory, and a slow walk that
// holds up another one. Modules' values always go to a child, because a module encodes a value in
// one call. A handover that becomes due within a module's call waits for the next step.
//
// Engine thread only. Snapshots borrows keyspace and journal, and a walk borrows its consumer.
// Walks are destroyed before Snapshots. Two walks that share a slot never both use the tables.
#ifndef SLOTMESH_NODE_SNAPSHOT_SNAPSHOTS_H_
#define SLOTMESH_NODE_SNAPSHOT_SNAPSHOTS_H_

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "node/journal/journal.h"
#include "node/keyspace/keyspace.h"
#include "node/snapshot/buffer_account.h"
#include "node/snapshot/child_encoder.h"
#include "node/snapshot/snapshot_consumer.h"
#include "node/snapshot/snapshot_limits.h"
#include "node/snapshot/unsaved_entries.h"
#include "node/types/module_values.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class SnapshotWalk;

// The services of the process. With the defaults, time stands still and no handover succeeds.
struct SnapshotHost {
  std::function<absl::Time()> now = [] { return absl::UnixEpoch(); };  // Monotonic.
  std::function<SnapshotLimits()> limits = [] { return SnapshotLimits(); };
  // False while a module's code runs. Its fork handlers may need a lock that this code holds.
  std::function<bool()> may_fork = [] { return true; };
  std::function<pid_t(std::string_view cause)> fork = [](std::string_view) { return -1; };
  // Destroys an object whose destructor may block.
  std::function<void(std::shared_ptr<void>)> discard = [](const std::shared_ptr<void>&) {};
};

class Snapshots : private ChangeGuard {
 public:
  // The most slow walks that others may overtake. Each has a child, which may copy all memory.
  static constexpr int kOvertakenMax = 2;

  Snapshots(Keyspace& keyspace, const Journal& journal, SnapshotHost host = {});
  // REQUIRES: all walks have gone.
  ~Snapshots() override;
  Snapshots(const Snapshots&) = delete;
  Snapshots& operator=(const Snapshots&) = delete;

  // Returns true if a walk over these slots, or over all, can begin now. Otherwise the caller
  // retries at least once a second, and may then overtake a walk that has proved slow.
  bool RequestTurn(const std::optional<slots::SlotSet>& slots);
  // True while somebody retries RequestTurn.
  bool has_waiters() const;
  // Begins a walk over all keys (no `slots`) or those of some slots in all databases. Unavailable
  // if RequestTurn fails. REQUIRES: not within a unit of the journal; without cluster mode, no
  // `slots`.
  absl::StatusOr<std::unique_ptr<SnapshotWalk>> Begin(std::optional<slots::SlotSet> slots,
                                                      SnapshotConsumer& consumer);
  size_t running() const { return walks_.size(); }
  // The sum of SnapshotWalk::cow_bytes() over the walks that have a child.
  uint64_t cow_bytes() const;
  // The age of the oldest measurement in that sum.
  std::chrono::seconds cow_age() const;

  const SnapshotHost& host() const { return host_; }
  const BufferAccount& buffers() const { return buffers_; }
  // Called when a walk over all keys begins, whose consumer is about to read on in the journal,
  // maybe.
  void set_on_cut(std::function<void()> on_cut) { on_cut_ = std::move(on_cut); }

 private:
  friend class SnapshotWalk;

  // ChangeGuard.
  void BeforeChange(const Database& database, SlotTable& table, uint64_t hash,
                    const Entry* entry) override;
  void BeforeRead(const Database& database, SlotTable& table, uint64_t hash,
                  const Entry& entry) override;
  void OnDetached(const Database& database, std::unique_ptr<SlotTable>& table) override;
  bool ReadsModuleValues() const override;
  bool SharesEntries() const override;

  // The walk that uses this slot's table, or null.
  SnapshotWalk* WalkOf(const Database& database, int slot) const;
  bool Overtake(SnapshotWalk& walk, absl::Time now);
  void Remove(SnapshotWalk* walk);

  Keyspace& keyspace_;
  const Journal& journal_;
  const SnapshotHost host_;
  BufferAccount buffers_;
  std::vector<SnapshotWalk*> walks_;
  absl::Time refused_at_ = absl::InfinitePast();
  std::function<void()> on_cut_;
};

class SnapshotWalk {
 public:
  // If no child can take over, the walk fails at this multiple of SnapshotLimits::surplus_bytes.
  static constexpr uint64_t kSurplusFactorMax = 8;

  // Aborts the walk unless it is done.
  ~SnapshotWalk() { Abort(); }
  SnapshotWalk(const SnapshotWalk&) = delete;
  SnapshotWalk& operator=(const SnapshotWalk&) = delete;

  enum class ChildShare : uint8_t { kNothing, kModuleValues, kAllEntries };
  // Leaves `share` to a forked child, which runs `encode`. The child's output reaches
  // SnapshotConsumer::OnEncoded. False if there is no child; the share is then handed out as
  // entries. REQUIRES: nothing has changed since Begin.
  bool EncodeInChild(ModuleValues& modules, ChildShare share,
                     absl::FunctionRef<void(ChildEncoder::Send)> encode);
  // Visits the child's share, including what the child itself has written. Call in that child.
  void ForEachOfChild(UnsavedEntries::Visit visit) const;
  // Visits the entries that are left, beginning with the one of which OnPart has had a part. Call
  // only once, in SnapshotConsumer::EncodeRest: a visited value may become unreadable.
  void ForEachUnsaved(UnsavedEntries::Visit visit) const;
  bool has_child() const { return !children_.empty(); }
  // The most that ChildEncoder::cow_bytes() has been for one of its children.
  uint64_t cow_bytes() const;
  // True if Step can do nothing before the consumer's waker is called.
  bool awaits_child() const { return has_child() && !children_.front()->ready(); }
  // An error if the walk has failed, which also makes it done.
  const absl::Status& status() const { return status_; }

  // Hands out more, until `out_of_time` says so, the consumer wants no more, or all is done. True
  // when done.
  bool Step(absl::FunctionRef<bool()> out_of_time);
  bool done() const { return done_; }
  // Stops; nothing more is handed out. O(slots).
  void Abort();

  // The journal's offset at the cut.
  uint64_t begin_offset() const { return begin_offset_; }
  // Keys taken by steps, and early because of writes.
  uint64_t walked() const { return walked_; }
  uint64_t saved_early() const { return saved_early_; }

 private:
  friend class Snapshots;

  // A big value that has been taken from its table, and not handed out completely.
  struct Big {
    SnapshotItem Item() const { return {database, slot, *entry}; }

    int database;
    int slot;
    const Entry* entry;
    size_t weight;
    size_t part_weight = 0;  // An estimate. 0 until the consumer has got a part.
  };

  SnapshotWalk(Snapshots& owner, std::optional<slots::SlotSet> slots, SnapshotConsumer& consumer,
               uint16_t epoch);

  bool Overlaps(const std::optional<slots::SlotSet>& slots) const;
  bool IsOfChild(const Entry& entry) const;
  // Hands out the item, or queues it if it is big. Returns the weight that it has handed out.
  size_t HandOut(const SnapshotItem& item);
  void SaveEarly(const Database& database, SlotTable& table, uint64_t hash, const Entry* entry);
  // Returns false if saving the value within a write would exceed SnapshotLimits::burst_weight.
  bool FitsBurst(const Big& big);
  void BoundSurplus();
  void Adopt(const Database& database, std::unique_ptr<SlotTable>& table);
  bool StartChild(absl::FunctionRef<pid_t()> fork,
                  absl::FunctionRef<void(ChildEncoder::Send)> encode);
  // Returns false if there can be no child now. REQUIRES: `cause` is a literal.
  bool HandOver(std::string_view cause);
  // These return about the weight that they have handed out.
  size_t StepOnce();
  size_t StepBig();
  size_t StepChild();

  Snapshots& owner_;
  const std::optional<slots::SlotSet> slots_;
  SnapshotConsumer& consumer_;
  const SnapshotLimits limits_;
  const uint64_t begin_offset_;
  const absl::Time begun_at_;
  std::unique_ptr<UnsavedEntries> unsaved_;  // Null once children have all entries.
  std::deque<Big> big_;                      // Of one bucket. Only the first one can be begun.
  // The child for modules, then that of a handover. Their output precedes further steps, so that
  // they share memory for a short time.
  std::deque<std::unique_ptr<ChildEncoder>> children_;
  ChildShare child_share_ = ChildShare::kNothing;
  bool cannot_fork_ = false;
  std::string_view postponed_cause_;  // Of a handover that the next step makes. Usually empty.
  bool saves_early_ = false;          // True within SaveEarly.
  uint64_t ended_cow_bytes_ = 0;      // Of the children that have ended.
  uint64_t forced_weight_ = 0;        // Of the values that writes have saved for lack of a child.
  absl::Time burst_ends_at_ = absl::InfinitePast();
  absl::Time holds_up_since_ = absl::InfiniteFuture();  // While it was slow already.
  bool overtaken_ = false;
  absl::Status status_;
  bool done_ = false;
  uint64_t walked_ = 0;
  uint64_t saved_early_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SNAPSHOT_SNAPSHOTS_H_
