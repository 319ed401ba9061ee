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

#include "absl/container/flat_hash_set.h"
#include "absl/synchronization/mutex.h"
#include "admin/import/source.h"
#include "admin/import/writer.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

class ShardCopy;

// What the copies of one import share.
struct ImportShared {
  bool clustered = false;  // The source is a cluster: its slots may move, its primaries change.
  bool replace = false;    // The target has keys that the source never had.
  // Gives keys to the copy of the server that answers for them.
  std::function<absl::Status(const HostPort& server, std::vector<std::string> keys)> hand_over;
  // Slots that the source's map gives to the copy's server.
  std::function<slots::SlotSet(const ShardCopy&)> slots_of;

  std::atomic<uint64_t> copied = 0;
  std::atomic<uint64_t> changed = 0;
  std::atomic<uint64_t> copied_plainly = 0;
  // 0 while changes are followed. In round 1 each copy copies what has changed until then, in later
  // ones only what others hand over or what moves.
  std::atomic<int> round = 0;
  std::atomic<bool> ends = false;  // The threads return.

  // With `replace`, for a cluster or a single port: hashes of the databases and names that were
  // copied. Only these keys may be removed from the target.
  absl::Mutex mutex;
  absl::flat_hash_set<size_t> names ABSL_GUARDED_BY(mutex);
};

class ShardCopy {
 public:
  // Without `source` the connection is opened by Run(), and all slots of the server are copied.
  // With `only`, the server is a single port, and only that database is copied.
  ShardCopy(HostPort address, std::optional<int> only, std::unique_ptr<Source> source,
            OpenConnection open, const ClusterWriter::Environment& cluster, ImportShared& shared)
      : address_(std::move(address)),
        only_(only),
        open_(std::move(open)),
        now_(cluster.now),
        sleep_(cluster.sleep),
        source_(std::move(source)),
        writer_(cluster),
        shared_(shared),
        databases_({only.value_or(0)}) {}

  // `scans`: copies all keys of the server first.
  absl::Status Run(bool scans);

  // These may have changed.
  void Hand(std::vector<std::string> keys);
  // All keys of these slots have come to this server from that of `before`; null if nobody copied
  // it. Those that were removed meanwhile are removed from the target as well.
  void CopySlots(const slots::SlotSet& slots, const ShardCopy* before);
  // The server may be a replica by now: its copy ends then.
  void CheckRole() { checks_role_ = true; }

  const HostPort& address() const { return address_; }
  uint64_t behind() const { return behind_; }
  // Some keys have not been copied once.
  bool copying() const { return copying_; }
  // Nothing was left to do at the end of this round.
  bool finished(int round) const { return ended_ || finished_round_ >= round; }
  bool ended() const { return ended_; }

 private:
  static constexpr absl::Duration kPatience = absl::Minutes(1);

  struct SlotsToCopy {
    slots::SlotSet slots;
    const ShardCopy* before = nullptr;
    uint64_t steps = 0;  // That it had made.
  };

  absl::Status Work(bool* scans);
  absl::Status CopyAll();
  absl::Status Follow();
  // Until the server answers again; nothing left to copy here if it has lost its slots meanwhile.
  absl::StatusOr<bool> Reopen();
  absl::StatusOr<bool> IsReplaced();
  absl::Status NoteChanged(absl::Duration wait);
  absl::Status NoteDatabases();
  void NoteStreams(absl::Span<const KeyState> states);
  void TakeInbox();
  absl::Status CopyChanged();
  absl::Status CopyMovedSlots();
  absl::Status CopySlotsOf(int database, const slots::SlotSet& slots);
  // `asks`: as Source::Take has it.
  absl::Status Copy(int database, absl::Span<const std::string> keys, std::atomic<uint64_t>* count,
                    bool asks = true);
  // For keys whose payloads the cluster has refused.
  absl::Status CopyPlainly(int database, absl::Span<const std::string> keys, bool asks,
                           std::vector<Source::Elsewhere>* elsewhere);
  absl::Status Redirect(std::vector<Source::Elsewhere> elsewhere);
  bool Known(size_t name) const;
  // Records the names for Known(). May drop the removals of keys that were never copied.
  void NoteNames(std::vector<KeyState>* states);

  const HostPort address_;
  const std::optional<int> only_;
  const OpenConnection open_;
  const std::function<absl::Time()> now_;
  const std::function<void(absl::Duration)> sleep_;
  std::unique_ptr<Source> source_;
  ClusterWriter writer_;
  ImportShared& shared_;
  absl::flat_hash_set<std::string> changed_;
  // By database and name. CLIENT TRACKING reports no change to a stream's groups or counters, so
  // the end copies each stream again.
  absl::flat_hash_set<std::pair<int, std::string>> streams_;
  // Databases and hashed names, so that ImportShared::copied_plainly counts each key once.
  absl::flat_hash_set<std::pair<int, size_t>> plain_names_;
  // That had keys at some time: one that is empty by now may have lost the last.
  std::set<int> databases_;
  bool noted_all_ = false;                    // Of the first round of the end.
  std::optional<absl::Time> unserved_since_;  // The source has keys that no server answers for.
  std::string unserved_why_;

  std::atomic<uint64_t> behind_ = 0;
  std::atomic<uint64_t> steps_ = 0;  // Rises when all that was read has been written.
  std::atomic<int> finished_round_ = 0;
  std::atomic<bool> copying_ = true;
  std::atomic<bool> checks_role_ = false;
  std::atomic<bool> ended_ = false;
  absl::Mutex mutex_;
  std::vector<std::string> inbox_ ABSL_GUARDED_BY(mutex_);
  std::vector<SlotsToCopy> moved_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SHARD_COPY_H_
