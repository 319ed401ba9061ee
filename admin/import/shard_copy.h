// The copy of one server of the source: all its keys, then whatever changes.
//
// Run() has a thread of its own; every other method may be called from any thread. In a cluster all
// keys of a slot are copied by the thread of the server that has them: a key that another server
// answers for is handed to that one's copy, once all that was read here before has been written.
// A single port has one copy for each whole database.
#ifndef SLOTMESH_ADMIN_IMPORT_SHARD_COPY_H_
#define SLOTMESH_ADMIN_IMPORT_SHARD_COPY_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/synchronization/mutex.h"
#include "admin/import/copy_side.h"
#include "admin/import/key_names.h"
#include "admin/import/pacer.h"
#include "admin/import/read_limits.h"
#include "admin/import/source.h"
#include "admin/import/suspects.h"
#include "admin/writer/writer.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

class ShardCopy;

// An import's rules for the keys that the destination already has.
struct CopyRules {
  // True if the destination keeps the keys of this database that the source never had.
  bool Spares(int database) const { return replace || spared_databases.contains(database); }

  bool replace = false;
  bool removes_extras = false;     // The first copy deletes the keys that the source lacks.
  std::set<int> spared_databases;  // At the start, only the destination had keys in them.
};

// The shared state of one import's copies. The plain fields are set before any copy runs.
struct ImportShared {
  static constexpr size_t kBusyKeysMax = 20;

  // True if the key is the destination's own, and must stay.
  bool IsSpared(int database, const std::string& name) const {
    return rules.Spares(database) && !copied_names.Contains(database, name);
  }

  ReadRate& rate;
  CopySide::Kind kind = CopySide::Kind::kServer;  // Of the source.
  CopyRules rules;
  // Connects to a server of the source, and starts tracking.
  std::function<absl::StatusOr<std::unique_ptr<Source>>(const HostPort&, std::optional<int> only)>
      open;
  // Gives keys to the copy of the server that answers for them.
  std::function<absl::Status(const HostPort& server, std::vector<std::string> keys)> hand_over;
  // Slots that the source's map gives to the copy's server.
  std::function<slots::SlotSet(const ShardCopy&)> slots_of;

  std::atomic<uint64_t> copied = 0;
  std::atomic<uint64_t> changed = 0;
  // 0 while changes are followed. In round 1 each copy copies what has changed until then, in later
  // ones only what others hand over or what moves.
  std::atomic<int> round = 0;
  std::atomic<bool> ends = false;  // The threads return.
  KeyNames copied_names;           // Only in the databases that the rules spare.
  KeyNames copied_plainly;

  absl::Mutex mutex;
  // Those that had keys at some time. One that is empty by now may have lost its last key.
  std::set<int> databases ABSL_GUARDED_BY(mutex);
  std::set<std::string> busy_keys ABSL_GUARDED_BY(mutex);  // A Pacer has delayed them.
};

// The work that a copy has left.
struct CopyBacklog {
  uint64_t keys = 0;
  CopiedUntil copied;
  absl::Duration time_to_end;
  absl::Duration time_per_key;  // For a small one.
};

class ShardCopy {
 public:
  // Without `source` the connection is opened by Run(), and all slots of the server are copied.
  // With `only`, the server is a single port, and only that database is copied.
  ShardCopy(HostPort address, std::optional<int> only, std::unique_ptr<Source> source,
            const ClusterWriter::Environment& destination, ImportShared& shared)
      : address_(std::move(address)),
        only_(only),
        now_(destination.now),
        sleep_(destination.sleep),
        source_(std::move(source)),
        writer_(destination),
        shared_(shared),
        backlog_{.copied = {copied_until_, copied_until_}} {}

  // `scans`: copies all keys of the server first.
  absl::Status Run(bool scans);

  // These may have changed.
  void Hand(std::vector<std::string> keys);
  // All keys of these slots have come to this server from that of `before`; null if nobody copied
  // it. Those that were removed meanwhile are removed from the destination as well.
  void CopySlots(const slots::SlotSet& slots, const ShardCopy* before);
  // The server may be a replica by now: its copy ends then.
  void CheckRole() { checks_role_ = true; }

  const HostPort& address() const { return address_; }
  CopyBacklog backlog() const;
  // Some keys have not been copied once.
  bool copying() const { return copying_; }
  // Nothing was left to do at the end of this round.
  bool finished(int round) const { return ended_ || finished_round_ >= round; }
  bool ended() const { return ended_; }

  // REQUIRES for these two: Run() has returned.
  // Some of the names that the server has reported after the end began.
  std::vector<std::string> LateKeys() const;
  // Removes from the destination the keys that the server has evicted since then, and adds them to
  // *evicted. Removes none if more keys are gone than the server has evicted or expired.
  absl::Status FollowEvictions(KeyNames* evicted);

 private:
  // The copy fails if it loses its connection so often without catching up in between.
  static constexpr int kLossesMax = 10;
  static constexpr size_t kLateKeysMax = 100'000;

  struct SlotsToCopy {
    slots::SlotSet slots;
    const ShardCopy* before = nullptr;
    uint64_t steps = 0;  // That it had made.
  };

  absl::Status Work(bool scans);
  absl::Status Follow();
  // Connects again. False if nothing is left to copy here, because the server has lost its slots.
  absl::StatusOr<bool> Reopen(absl::Status error);
  // DATA_LOSS if the server has lost its keys in a restart. Call before its keys are written.
  absl::Status CheckRestart();
  // Updates key_count_. The owner of a whole database can restart while the connections stay open,
  // so this also calls CheckRestart() if that process has changed.
  absl::Status Recount();
  absl::StatusOr<bool> IsReplaced();
  // An infinite `wait` notes all changes until now.
  absl::Status NoteChanged(absl::Duration wait);
  // Notes all changes until now, and returns the server's drops before and after that. It repeats
  // this a few times until both are equal, and so count exactly the drops that are noted.
  absl::StatusOr<std::pair<Source::Drops, Source::Drops>> NoteChangedWithDrops();
  absl::Status OnAllChanged();
  void NoteKey(std::string name);
  // Adds the keys that the end must copy to changed_.
  absl::Status NoteLastChanges();
  absl::StatusOr<std::set<int>> Databases();
  void PublishBacklog();
  absl::Status CopyChanged();
  absl::Status CopyMovedSlots();
  // Copies the keys of `slots`, and removes those that the source has lost. The `first` walk copies
  // all keys of the server, and removes keys only if the rules say so.
  absl::Status Walk(const slots::SlotSet& slots, bool first);
  absl::Status WalkDatabase(int database, const slots::SlotSet& slots, bool first);
  absl::Status RemoveGone(int database, const slots::SlotSet& slots, const KeyNames& listed);
  // `asks`: as Source::Take has it.
  absl::Status Copy(int database, absl::Span<const std::string> keys, std::atomic<uint64_t>* count,
                    bool asks = true);
  // Returns the bytes that it has read.
  absl::StatusOr<size_t> CopyBatch(int database, absl::Span<const std::string> keys, bool asks);
  // Writes what `read` has taken from the source within `dump_time`, and records its cost.
  absl::StatusOr<size_t> Write(Source::Taken read, absl::Duration dump_time,
                               const WriteOptions& options);
  absl::Status Redirect(std::vector<Source::Elsewhere> elsewhere);
  // Records the names for ImportShared::IsSpared(). May drop the removals of spared keys.
  void NoteNames(std::vector<KeyState>* states);

  const HostPort address_;
  const std::optional<int> only_;
  const std::function<absl::Time()> now_;
  const std::function<void(absl::Duration)> sleep_;
  std::unique_ptr<Source> source_;
  ClusterWriter writer_;
  ImportShared& shared_;
  ReadBatchSize batch_;
  Pacer pacer_;
  absl::flat_hash_set<std::string> changed_;
  size_t in_work_ = 0;  // Keys that CopyChanged() has taken from changed_.
  // The time to copy each stream, by database and name. CLIENT TRACKING reports no change to a
  // stream's groups or counters, so the end copies each stream again.
  absl::flat_hash_map<std::pair<int, std::string>, absl::Duration> streams_;
  absl::Duration time_for_streams_;
  absl::Duration time_per_key_;
  absl::Time copied_until_ = now_();  // Apart from the keys in pacer_.
  absl::Time published_at_ = absl::InfinitePast();
  bool noted_all_ = false;                                   // Of the first round of the end.
  absl::flat_hash_map<std::string, uint64_t> late_reports_;  // Since then, by name.
  std::optional<Source::Drops> drops_at_end_;  // Absent if late_reports_ is incomplete.

  std::vector<std::string> unserved_;  // No server has answered for these keys.
  std::optional<absl::Time> unserved_since_;
  std::string unserved_why_;

  std::optional<absl::Time> lost_since_;  // No connection has worked since then.
  int losses_ = 0;
  uint64_t key_count_ = 0;  // Of the server. It stays unchanged while restarted_ is set.
  absl::Time counted_at_ = absl::InfinitePast();
  bool restarted_ = false;
  std::optional<OwnerProcess> owner_;  // Of a whole database.
  absl::Time owner_read_at_ = absl::InfinitePast();

  std::atomic<uint64_t> steps_ = 0;  // Rises when all that was read has been written.
  std::atomic<int> finished_round_ = 0;
  std::atomic<bool> copying_ = true;
  std::atomic<bool> checks_role_ = false;
  std::atomic<bool> ended_ = false;
  mutable absl::Mutex mutex_;
  CopyBacklog backlog_ ABSL_GUARDED_BY(mutex_);
  std::vector<std::string> inbox_ ABSL_GUARDED_BY(mutex_);
  std::vector<SlotsToCopy> moved_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SHARD_COPY_H_
