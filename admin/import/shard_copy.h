// An import reads its source as an ordinary client, so it gets no replication stream. ShardCopy
// keeps the destination up to date with one server of the source by other means: SCAN lists the
// keys, CLIENT TRACKING names those that change, and each named key is read and written again as a
// whole. Copying a key twice is harmless. So wherever a change may have gone unreported, the copy
// scans the affected slots again, and removes the keys that the source no longer has.
//
//   phase                   event                             next phase
//   kFullCopy               every key was copied once         kFollowing
//   kFullCopy, kFollowing   a connection breaks               kReconnecting
//   kReconnecting           the server answers                kFollowing, with a rescan
//   kReconnecting           the server has lost its slots     ended
//   kFollowing              the server has become a replica   ended
//   any                     CopyContext::stopping             ended
//
// The cut-over finishes an import, and the tool's output calls it "ending". Each copy then writes
// the changes that the source has made so far, and only counts later ones.
//
// Invariant: an older value of a key never overwrites a newer one. To that end, the copy of the
// server that has a key is the only one that copies it. A key or a slot passes to another copy only
// after the earlier copy has written all that it has read.
//
// A single port has one copy for each whole database. The class has no thread, socket or clock of
// its own. One thread calls Step(). Any thread may call the other methods, unless they say
// otherwise.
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
#include "admin/import/copy_source.h"
#include "admin/import/key_hash_set.h"
#include "admin/import/pacer.h"
#include "admin/import/read_limits.h"
#include "admin/import/restart_guard.h"
#include "admin/import/side_reader.h"
#include "admin/import/unverified_keys.h"
#include "admin/writer/owner_link.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

class ShardCopy;

// What a ShardCopy needs from the destination. The methods are those of ClusterWriter, which
// retries through failovers and slot moves. An error therefore ends the copy.
class CopyDestination {
 public:
  using KeyVisitor = std::function<void(absl::Span<const node::ReplyValue>)>;

  virtual ~CopyDestination() = default;
  virtual absl::Status Write(std::vector<KeyState> states, const WriteOptions& options) = 0;
  virtual absl::Status ForEachKey(int database, const KeyVisitor& visit) = 0;
};

// An import's rules for the keys that the destination already has. A key is "spared" if it must
// stay although the source lacks it.
struct CopyRules {
  // True if the destination keeps the keys of this database that the source never had.
  bool Spares(int database) const { return replace || spared_databases.contains(database); }

  bool replace = false;
  bool removes_extras = false;     // The full copy deletes the keys that the source lacks.
  std::set<int> spared_databases;  // At the start, only the destination had keys in them.
};

// The state that all copies of one import share. The plain fields are set before any copy runs, and
// the functions are thread-safe.
struct CopyContext {
  static constexpr size_t kBusyKeysMax = 20;

  // True if the key is the destination's own, and must stay.
  bool IsSpared(int database, const std::string& name) const {
    return rules.Spares(database) && !copied_names.Contains(database, name);
  }

  ReadRate& rate;
  ReadEnvironment environment;
  CopySide::Kind source_kind = CopySide::Kind::kServer;
  CopyRules rules;
  // Connects to a server of the source, and starts tracking.
  std::function<absl::StatusOr<std::unique_ptr<CopySource>>(const HostPort&,
                                                            std::optional<int> whole_database)>
      connect;
  // Passes keys to the copy of the server to which they were redirected.
  std::function<void(const HostPort& server, std::vector<std::string> keys)> forward_keys;
  // The slots that the copy's server owns or imports, by the source's latest layout.
  std::function<slots::SlotSet(const ShardCopy&)> slots_of;

  std::atomic<uint64_t> copied = 0;   // Keys of the full copy.
  std::atomic<uint64_t> changed = 0;  // Keys that were copied again.
  // 0 until the cut-over. In round 1, each copy writes what has changed until then. Later rounds
  // cover only forwarded keys and moved slots.
  std::atomic<int> cutover_round = 0;
  std::atomic<bool> stopping = false;  // Each copy ends as soon as it can.
  KeyHashSet copied_names;             // Only in the databases that the rules spare.
  KeyHashSet read_with_commands;       // The destination has refused their DUMP payloads.

  absl::Mutex mutex;
  // The databases that have had keys at some time. One that is empty stays in the set, because the
  // removal of its last key must be copied too.
  std::set<int> databases ABSL_GUARDED_BY(mutex);
  std::set<std::string> busy_keys ABSL_GUARDED_BY(mutex);  // A Pacer has delayed them.
};

// The work that a copy has left.
struct CopyBacklog {
  uint64_t keys = 0;
  CopiedUntil copied;
  absl::Duration time_to_end;   // An estimate for a cut-over that begins now.
  absl::Duration time_per_key;  // For a small key.
};

class ShardCopy {
 public:
  // With `source`, which tracks already, the copy begins with the full copy. Without it, the server
  // is new to a running import: the copy connects by itself, and scans the server's slots. With
  // `whole_database`, the server is a single port. Borrows `context`.
  ShardCopy(HostPort address, std::optional<int> whole_database, std::unique_ptr<CopySource> source,
            std::unique_ptr<CopyDestination> destination, CopyContext& context);

  // Makes the full copy, or one attempt to connect, or one pass over the changes and moved slots.
  // An error is final. The copy then never counts as ended or finished. REQUIRES: !ended().
  absl::Status Step();

  // Accepts keys that another server has redirected to this one.
  void AddForwardedKeys(std::vector<std::string> keys);
  // Schedules a scan of these slots. `previous` is the copy of the server from which they have
  // moved, or null if there is none. It must outlive this copy's steps.
  void RescanSlots(const slots::SlotSet& slots, const ShardCopy* previous);
  // Makes the copy end if its server has become a replica.
  void CheckRole() { must_check_role_ = true; }

  const HostPort& address() const { return address_; }
  CopyBacklog backlog() const;
  // True while a scan is running or due, so that the destination may lack any key.
  bool copying() const { return copying_; }
  // True if the copy has had no work left at some time in this round of the cut-over.
  bool finished(int round) const { return ended_ || finished_round_ >= round; }
  bool ended() const { return ended_; }

  // REQUIRES for these two: no call of Step() runs or follows.
  // Some of the names that the server has reported after the cut-over began.
  std::vector<std::string> LateKeys() const;
  // Removes from the destination the keys that the server has evicted since then, and adds them to
  // *evicted. Removes none if more keys are gone than the server has evicted or expired.
  absl::Status FollowEvictions(KeyHashSet* evicted);

 private:
  // The copy fails if it loses its connection more often without catching up in between.
  static constexpr int kDisconnectsMax = 10;
  static constexpr size_t kLateKeysMax = 100'000;

  enum class Phase : uint8_t { kFullCopy, kFollowing, kReconnecting };
  enum class ScanKind : uint8_t {
    kFullCopy,  // Copies all keys of the server. Removes keys only if the rules say so.
    kRescan,    // Copies the keys of some slots, and removes those that the source has lost.
  };
  struct PendingRescan {
    slots::SlotSet slots;
    const ShardCopy* previous = nullptr;
    uint64_t previous_checkpoints = 0;  // Its checkpoints_ when the slots moved.
  };
  // The server's counters before and after a call of CollectAllChanges().
  struct RemovalReadings {
    CopySource::RemovalCounts before;
    CopySource::RemovalCounts after;
  };
  // The connection failures since the copy last caught up.
  struct Outage {
    std::optional<absl::Time> since;  // No connection has worked since then.
    int disconnects = 0;
    absl::Status error;  // The latest. OK before the first connection.
  };
  // The keys that the server has refused without naming another server, as with TRYAGAIN.
  struct UnservedKeys {
    std::vector<std::string> names;
    std::optional<absl::Time> since;
    std::string error;
  };
  struct Cutover {
    absl::flat_hash_map<std::string, uint64_t> late_reports;  // Their number, by key name.
    // The server's counters at the start. Absent if late_reports is incomplete.
    std::optional<CopySource::RemovalCounts> removals;
    bool begun = false;
  };
  // The measured times from which backlog() estimates the cut-over.
  struct CopyTimes {
    // By database and name. CLIENT TRACKING reports no change to a stream's groups or counters, so
    // the cut-over copies each of these streams again.
    absl::flat_hash_map<std::pair<int, std::string>, absl::Duration> streams;
    absl::Duration all_streams;
    absl::Duration small_key;
  };

  absl::Time Now() const { return context_.environment.now(); }

  // The phases.
  absl::Status CopyAllKeys();
  absl::Status FollowChanges();
  void OnDisconnected(absl::Status error);
  absl::Status Reconnect();
  absl::Status End();
  absl::StatusOr<bool> HasBecomeReplica();

  // These collect the names of changed keys.
  absl::Status CollectChanges(absl::Duration wait);
  absl::Status CollectAllChanges();
  absl::StatusOr<RemovalReadings> CollectAllChangesAndCount();
  absl::Status OnChanges(KeyChanges changes);
  absl::Status OnAllKeysChanged();
  void MarkChanged(std::string name);
  absl::Status BeginCutover();
  void PublishBacklog();

  // These choose the keys to copy.
  absl::StatusOr<std::set<int>> Databases();
  absl::Status CopyChangedKeys();
  absl::Status RunReadyRescans();
  absl::Status Scan(const slots::SlotSet& slots, ScanKind kind);
  absl::Status ScanDatabase(int database, const slots::SlotSet& slots, ScanKind kind);
  absl::Status RemoveUnlisted(int database, const slots::SlotSet& slots, const KeyHashSet& listed);

  // These copy keys. `asking` is that of CopySource::Dump(). `count` may be null.
  absl::Status Copy(int database, absl::Span<const std::string> keys, std::atomic<uint64_t>* count,
                    bool asking);
  // Returns the number of bytes that it has read.
  absl::StatusOr<size_t> CopyBatch(int database, absl::Span<const std::string> keys, bool asking);
  // Writes a batch whose reading took `dump_time`, and records its cost. Returns its bytes.
  absl::StatusOr<size_t> Write(CopySource::DumpResult batch, absl::Duration dump_time,
                               const WriteOptions& options);
  // May drop the removals of spared keys. Records the other names for CopyContext::IsSpared().
  void ApplySparingRules(std::vector<KeyState>* states);
  void FollowRedirects(std::vector<CopySource::Redirect> redirects);

  const HostPort address_;
  const std::optional<int> whole_database_;
  CopyContext& context_;
  const std::unique_ptr<CopyDestination> destination_;

  // Only the thread of Step() uses these.
  std::unique_ptr<CopySource> source_;  // Null until the first connection.
  Phase phase_ = Phase::kFullCopy;
  Outage outage_;
  RestartGuard restart_guard_;
  absl::flat_hash_set<std::string> changed_;
  size_t in_flight_ = 0;  // The number of keys that CopyChangedKeys() has taken from changed_.
  UnservedKeys unserved_;
  Pacer pacer_;
  ReadBatchSize batch_size_;
  Cutover cutover_;
  CopyTimes times_;
  absl::Time copied_until_;  // Earlier changes are written, apart from the keys in pacer_.
  absl::Time published_at_ = absl::InfinitePast();

  // Rises at moments when all that the copy has read is written.
  std::atomic<uint64_t> checkpoints_ = 0;
  std::atomic<int> finished_round_ = 0;
  std::atomic<bool> copying_ = true;
  std::atomic<bool> must_check_role_ = false;
  std::atomic<bool> ended_ = false;
  mutable absl::Mutex mutex_;
  CopyBacklog backlog_ ABSL_GUARDED_BY(mutex_);
  std::vector<std::string> forwarded_ ABSL_GUARDED_BY(mutex_);
  std::vector<PendingRescan> rescans_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SHARD_COPY_H_
