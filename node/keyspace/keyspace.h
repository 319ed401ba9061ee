// Keyspace: all databases of a node, what they share (hash seed, access clock policy, expiry mode,
// statistics, listeners), and the way from a key's bytes to a HashedKey.
//
// The ordinary databases have the indexes below database_count(). In cluster mode, a whole database
// (slots/whole_slots.h) has its slot as its index. The keyspace creates it on first use and never
// destroys it, so references to databases stay valid.
//
// Engine thread only. Owns the databases and their entries; borrows listeners, which must be
// detached before they go. Reads no clock and makes no randomness: `now` and a random generator are
// passed. Cost of an empty database: a few words, whatever the number of slots.
#ifndef SLOTMESH_NODE_KEYSPACE_KEYSPACE_H_
#define SLOTMESH_NODE_KEYSPACE_KEYSPACE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "node/keyspace/database.h"
#include "node/keyspace/hashed_key.h"
#include "node/keyspace/index_records.h"
#include "node/keyspace/observer.h"
#include "node/keyspace/shared_state.h"
#include "slots/whole_slots.h"

namespace slotmesh::node {

// The index of a whole database that is always empty. Reads of a database that does not exist yet
// run there. Creating a key in it is a programmer error.
inline constexpr int kAbsentDatabase = slots::kAllSlotCount;

class Keyspace {
 public:
  struct Options {
    int databases = 16;
    bool cluster = false;    // A table per slot.
    uint64_t hash_seed = 0;  // Random per process, unless `hash-seed` is set.
  };

  // The range that indexes() returns, and its own iterator.
  class Indexes {
   public:
    Indexes(const Keyspace& keyspace, int index) : keyspace_(&keyspace), index_(index) {}
    Indexes begin() const { return *this; }
    Indexes end() const { return {*keyspace_, -1}; }
    int operator*() const { return index_; }
    void operator++() { index_ = keyspace_->NextIndex(index_); }
    bool operator==(const Indexes&) const = default;

   private:
    const Keyspace* keyspace_;
    int index_;
  };

  explicit Keyspace(const Options& options);
  Keyspace(const Keyspace&) = delete;
  Keyspace& operator=(const Keyspace&) = delete;

  // The number of ordinary databases.
  int database_count() const { return database_count_; }
  // True in cluster mode, unless ordinary databases occupy the indexes of whole ones.
  bool allows_whole() const { return absent_ != nullptr; }
  // True for the index of any possible whole database, and for kAbsentDatabase.
  bool IsWhole(int64_t index) const {
    return index >= slots::kSlotCount && index <= kAbsentDatabase && allows_whole();
  }
  // True if keys may be stored under this index, so false for kAbsentDatabase. Validates input.
  bool Has(int64_t index) const {
    return (index >= 0 && index < database_count_) || (IsWhole(index) && index != kAbsentDatabase);
  }
  // Creates a whole database on first use. REQUIRES: Has(index), or IsWhole(index).
  Database& database(int index) {
    if (index < database_count_) [[likely]] {
      return *databases_[index];
    }
    return Whole(index);
  }
  // Returns the absent database for a whole database that was never used. REQUIRES: as above.
  const Database& database(int index) const {
    if (index < database_count_) [[likely]] {
      return *databases_[index];
    }
    return Whole(index);
  }
  // The indexes of the ordinary databases and of the whole ones that were ever used, ascending and
  // without kAbsentDatabase. The loop's body may create databases.
  Indexes indexes() const { return {*this, 0}; }
  // The same without the ordinary databases.
  Indexes whole_indexes() const { return {*this, NextIndex(database_count_ - 1)}; }
  // The index after `index` in indexes(), or -1 after the last.
  int NextIndex(int index) const;
  bool cluster() const { return shared_.cluster; }
  uint64_t hash_seed() const { return shared_.hash_seed; }

  // `slot` is the key's hash slot in cluster mode and ignored otherwise. About 3 ns for a short
  // key.
  HashedKey Hash(std::string_view key, int slot = 0) const;

  IndexRecords& index_records() { return index_records_; }
  const IndexRecords& index_records() const { return index_records_; }

  // Removes the keys of all databases, the whole ones too. Their records stay. Outside cluster
  // mode, it also removes the search indexes.
  void Flush();
  // The process ends: the system takes all entries back at once, which one by one takes a second
  // per ten million. Nothing but destruction may follow.
  void LeaveToSystem();
  // All that `from` holds takes the place of all that is here, at once; `from` is empty then.
  // A whole database without a record takes that of `from`.
  // REQUIRES: databases, slots and hash seed are the same, and no walk is under way in `from`.
  void TakeAll(Keyspace& from);
  // SWAPDB: the two trade places; references to them stay valid and follow. REQUIRES: Has() is
  // true for both, and both or neither are whole.
  void Swap(int a, int b);

  // The node's setting. Database::access_policy() is the one that applies to an entry.
  void set_access_policy(AccessPolicy policy);
  AccessPolicy access_policy() const { return shared_.access_policy; }
  // Off: no look-up counts as a use of the key (CLIENT NO-TOUCH).
  void set_touching(bool on) { shared_.touching = on; }
  void set_lfu_settings(const LfuSettings& settings) { shared_.lfu = settings; }
  const LfuSettings& lfu_settings() const { return shared_.lfu; }
  void set_expiry_mode(ExpiryMode mode) { shared_.expiry_mode = mode; }
  ExpiryMode expiry_mode() const { return shared_.expiry_mode; }
  // While slots change hands (SAFETY 20): due keys there are hidden but not removed, and eviction
  // leaves them alone. Replaces what was said before.
  void set_frozen(const slots::SlotSet& slots) {
    shared_.frozen = slots;
    shared_.any_frozen = !slots.empty();
  }
  bool IsFrozen(int slot) const { return shared_.IsFrozen(slot); }
  // Whether the Reclaimer frees big values that expire, and those that commands replace or remove.
  void set_lazy_expire(bool lazy) { shared_.lazy_expire = lazy; }
  void set_lazy_delete(bool lazy) { shared_.lazy_delete = lazy; }
  const KeyspaceStats& stats() const { return shared_.stats; }
  void ResetStats() { shared_.stats = {}; }

  // Null detaches.
  void set_removal_listener(RemovalListener* listener) { shared_.removal_listener = listener; }
  void set_touch_listener(TouchListener* listener) { shared_.touch_listener = listener; }
  void set_departure_listener(DepartureListener* listener) {
    shared_.departure_listener = listener;
  }
  bool has_departure_listener() const { return shared_.departure_listener != nullptr; }
  void set_extension_listener(ExtensionListener* listener) {
    shared_.extension_listener = listener;
  }
  void set_change_guard(ChangeGuard* guard) { shared_.change_guard = guard; }
  const ChangeGuard* change_guard() const { return shared_.change_guard; }
  void set_reclaimer(Reclaimer* reclaimer) { shared_.reclaimer = reclaimer; }
  Reclaimer* reclaimer() const { return shared_.reclaimer; }

  // Keys in all databases, and in the ordinary ones.
  uint64_t size() const;
  uint64_t ordinary_size() const;
  void CheckInvariants() const;

  // --- For node/snapshot. ---

  // Walks are under way: entries that they have in line must stay where they are.
  bool walking() const { return shared_.change_guard != nullptr; }
  // A number for a new walk, higher than any before; tables that are made from now on carry it.
  // After 65,535 walks numbers start over, which must wait (nothing is returned) while
  // `others_run`.
  std::optional<uint16_t> NextWalkEpoch(bool others_run);
  // Frees a detached table, through the Reclaimer if there is one.
  void Reclaim(std::unique_ptr<SlotTable> table);

 private:
  Database& Whole(int index);
  const Database& Whole(int index) const;
  // REQUIRES: Has(index). Null for a whole database that was never used.
  std::unique_ptr<Database>& OwnerOf(int index);

  SharedState shared_;
  int database_count_;
  std::vector<std::unique_ptr<Database>> databases_;  // The ordinary ones.
  std::vector<std::unique_ptr<Database>> whole_;      // By slot, up to the highest one in use.
  std::unique_ptr<Database> absent_;
  IndexRecords index_records_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_KEYSPACE_H_
