// Database: the keys of one SELECT number. Typed operations that know no RESP; commands, scripts,
// modules, the replica link and file loading all use these.
//
// Reading: FindRead, FindString and friends give a const Entry* that is valid until the database
// changes. Writing: FindWrite gives an EntryRef, and the mutators take it by reference and keep it
// up to date when the entry moves; any change to *another* key invalidates it. Every mutator tells
// snapshots before and WATCH after; who changes an Object in place calls FindWrite first and
// SignalModified afterwards. Journal entries and keyspace notifications are the command's own
// affair, except for expired and evicted keys, which go to the RemovalListener.
//
// A whole database (slots/whole_slots.h) keeps all its keys in one table, whose slot is the
// database's index. Methods that take a slot treat the slots of other databases as empty.
//
// Engine thread only. Owns its entries. Invariants: each key is in the table of its slot; the
// counts per slot, expiring keys and the slot index agree with the tables; an entry's note in the
// table says roughly when it expires (see node/types/expiry_note.h). A look-up costs two dependent
// cache misses (bucket, entry), in cluster mode one more (the table); KeyPrefetch overlaps those
// of several keys.
#ifndef SLOTMESH_NODE_KEYSPACE_DATABASE_H_
#define SLOTMESH_NODE_KEYSPACE_DATABASE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/random/bit_gen_ref.h"
#include "absl/status/statusor.h"
#include "node/keyspace/entry.h"
#include "node/keyspace/hashed_key.h"
#include "node/keyspace/shared_state.h"
#include "node/keyspace/slot_index.h"
#include "node/keyspace/slot_table.h"
#include "slots/slot_set.h"
#include "slots/whole_slots.h"

namespace slotmesh::node {

// How a look-up for reading behaves.
struct Lookup {
  bool touch = true;  // Update the access clock (false: TTL, TYPE, OBJECT, CLIENT NO-TOUCH).
  bool count = true;  // Count a hit or a miss.
};

// A found entry that may be changed. Null (false) when the key is absent.
struct EntryRef {
  Entry* entry = nullptr;
  SlotTable* table = nullptr;
  EntryTable::Position position;

  explicit operator bool() const { return entry != nullptr; }
  Entry* operator->() const { return entry; }
  Entry& operator*() const { return *entry; }
};

class Database {
 public:
  // `shared` outlives the database.
  Database(int index, SharedState& shared, bool whole = false);
  ~Database();
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  int index() const { return index_; }
  bool whole() const { return first_slot_ != 0; }
  // The name and limit of a whole database, if this node knows them. SWAPDB leaves the record with
  // the index.
  const std::optional<slots::WholeDatabase>& record() const { return record_; }
  // The record's limit, or no limit and no policy if there is no record.
  const slots::DatabaseLimit& limit() const { return record_ ? record_->limit : shared_.no_limit; }
  // REQUIRES: whole().
  void set_record(std::optional<slots::WholeDatabase> record);
  // The meaning of the entries' access clocks. It follows the record's eviction policy if there is
  // one, else the keyspace's setting.
  AccessPolicy access_policy() const { return access_policy_; }

  // --- Looking up. An expired key is treated as the keyspace's ExpiryMode says. ---

  // Null if absent.
  const Entry* FindRead(const HashedKey& key, UnixMillis now, Lookup how = {});
  // No hit or miss is counted; the access clock is updated. What snapshots need of it is saved, so
  // the entry and its object may be changed until the next call of any other method.
  EntryRef FindWrite(const HashedKey& key, UnixMillis now);
  // Present, whatever its expiry says.
  bool ContainsRaw(const HashedKey& key) const;
  // Null if absent; an expired key is found and stays.
  const Entry* FindRaw(const HashedKey& key) const;
  // Null if the key is absent or has expired. Removes nothing, and counts no lookup.
  const Entry* FindUnexpired(const HashedKey& key, int64_t now_ms) const {
    const Entry* const entry = FindRaw(key);
    return entry != nullptr && !entry->IsExpired(now_ms) ? entry : nullptr;
  }

  // --- Strings. ---

  struct SetOptions {
    UnixMillis expiry = kNoExpiry;
    // Keep the expiry of the key that is replaced; `expiry` is then ignored.
    bool keep_ttl = false;
    // The string there changes (INCRBYFLOAT): nobody hears of an overwritten key.
    bool in_place = false;
    // If set, it holds exactly the value. The key then shares it instead of copying the bytes.
    StringBuffer* source = nullptr;
  };
  // Creates the key or replaces its value, of whatever kind; an expired key is removed first.
  // `value` is not part of this database.
  void SetString(const HashedKey& key, std::string_view value, const SetOptions& options,
                 UnixMillis now);
  // The same on an entry at hand: one look-up less for SET NX|XX|GET, GETSET, SETRANGE, INCR...
  void SetString(EntryRef& ref, const HashedKey& key, std::string_view value,
                 const SetOptions& options);
  // Value becomes `value`, expiry stays. REQUIRES: ref, a string.
  void SetInteger(EntryRef& ref, const HashedKey& key, int64_t value);
  // Makes the string `length` long (new bytes zero) and raw; gives its bytes for writing, valid
  // until the next call. REQUIRES: ref, a string. Used by APPEND, SETRANGE, SETBIT.
  char* ResizeString(EntryRef& ref, const HashedKey& key, size_t length);
  // Makes the string raw and gives its bytes for writing, valid until the next call; who changes
  // them calls SignalModified afterwards. REQUIRES: ref, a string.
  char* MutableString(EntryRef& ref);
  // Appends to the string, in place where there is room. REQUIRES: ref, a string.
  void AppendString(EntryRef& ref, const HashedKey& key, std::string_view bytes);

  // --- Any kind. ---

  // Takes an entry made by Entry::New* whose key is key.bytes. REQUIRES: the key is absent
  // (FindWrite said so).
  EntryRef Insert(const HashedKey& key, Entry* entry, UnixMillis now);
  // The same whatever the key holds, which goes.
  EntryRef Replace(const HashedKey& key, Entry* entry, UnixMillis now);
  // Takes ownership of `metadata`.
  void SetMetadata(EntryRef& ref, KeyMetadata* metadata);
  // kNoExpiry removes it (PERSIST).
  void SetExpiry(EntryRef& ref, const HashedKey& key, UnixMillis expiry);
  // True if the key was there. `lazy` leaves freeing a big value to the Reclaimer: DEL and UNLINK
  // say whether; for all other commands a setting does (Keyspace::set_lazy_delete), as for values
  // that are replaced. `why` is kExpired for a key that is given an expiry in the past.
  bool Delete(const HashedKey& key, UnixMillis now, bool lazy, Departure why = Departure::kDeleted);
  bool Delete(const HashedKey& key, UnixMillis now) {
    return Delete(key, now, shared_.lazy_delete);
  }
  // Removes the entry and hands it over (RENAME, MOVE, tests). `ref` is null afterwards.
  Entry* Extract(EntryRef& ref, const HashedKey& key);
  // Removes a key that eviction has chosen, counts it and tells the listeners. `around` is called
  // with false right before its memory is freed (or given to the Reclaimer) and with true right
  // after, before anybody hears of it. False, and nothing is done, if it is absent or its slot is
  // frozen. `key` is not the entry's own.
  bool Evict(const HashedKey& key, bool lazy, absl::FunctionRef<void(bool gone)> around);
  bool Evict(const HashedKey& key, bool lazy) {
    return Evict(key, lazy, [](bool) {});
  }
  // Call after any change in place that may have given the object its first part that expires or
  // taken the last, or made one expire earlier; before the next call of any other method. `had`:
  // whether it had any before.
  void PartsChanged(EntryRef& ref, bool had);
  // Makes bytes() measure the key again. Call after a module may have changed its own value, which
  // it does without FindWrite.
  void Remeasure(const HashedKey& key);
  // An Object was changed in place.
  void SignalModified(const HashedKey& key) {
    if (access_policy_ == AccessPolicy::kLrm) [[unlikely]]
      TouchModified(key);
    if (shared_.touch_listener != nullptr) [[unlikely]] {
      shared_.touch_listener->OnTouched(index_, key);
    }
  }

  // Tells the ExtensionListener of the entry, if it concerns it. Call after a change of labels.
  void SignalPlaced(const HashedKey& key, const Entry& entry) const {
    if (ListensTo(entry)) [[unlikely]]
      shared_.extension_listener->OnPlaced(index_, key, entry);
  }

  // For prefetching: the table that would hold the key. Null if its slot has none.
  const SlotTable* FindTable(const HashedKey& key) const { return TableOf(key); }

  // --- All keys. ---

  // DBSIZE: keys, expired ones not yet removed included.
  uint64_t size() const { return index_of_slots_.total(); }
  uint64_t expiring() const { return index_of_expiring_.total(); }
  // Keys of whose values parts expire (hashes with such fields).
  uint64_t with_expiring_parts() const { return with_expiring_parts_; }
  // Bytes of the keys, values, table and search indexes of a whole database (see byte_account.h).
  // An ordinary or empty database returns 0. The cost does not grow with the number of keys.
  uint64_t bytes() const;
  void set_search_bytes(uint64_t bytes) { search_bytes_ = bytes; }
  // Keys of one slot. Any slot is allowed.
  uint64_t slot_size(int slot) const;
  // The database has the slots from first_slot() to before end_slot(): slot 0 without cluster mode,
  // the 16384 hash slots with it, and its own slot if it is whole.
  int first_slot() const { return first_slot_; }
  int end_slot() const { return first_slot_ + slot_count_; }
  int slot_count() const { return slot_count_; }
  bool HasSlot(int slot) const { return slot >= first_slot() && slot < end_slot(); }
  // The slot in which this database keeps the key.
  int SlotOf(const HashedKey& key) const { return first_slot_ + PositionOf(key); }
  // The first slot at or after `slot` that has keys, or -1. Any slot is allowed.
  int NextSlotWithKeys(int slot) const;
  // CLUSTER GETKEYSINSLOT: up to `max` keys of the slot, in no order; expired ones are left out.
  void KeysInSlot(int slot, size_t max, UnixMillis now,
                  absl::FunctionRef<void(const Entry&)> visit) const;

  // FLUSHDB, and dropping one slot. The keys go to the Reclaimer as they are: no time is spent on
  // each.
  void Flush();
  void FlushSlot(int slot);
  void FlushSlots(const slots::SlotSet& slots);
  // Moving a slot between databases that share hash seed and cluster mode, without a look at its
  // keys: takes it out (null if it has none), and puts it in instead of what is there.
  // AdoptSlot REQUIRES: HasSlot(table->slot).
  std::unique_ptr<SlotTable> TakeSlot(int slot);
  void AdoptSlot(std::unique_ptr<SlotTable> table);

  // One step of SCAN from `cursor` (0 starts): visits some entries, gives the next cursor (0: all
  // done). Every key that is present throughout is visited at least once. Expired keys are visited
  // too (callers check). slot < 0: all slots. A cursor is data from outside: any value is safe.
  uint64_t Scan(uint64_t cursor, int slot, absl::FunctionRef<void(const Entry&)> visit) const;
  // Each key equally likely, also those that have expired; null if there is none.
  const Entry* RandomKey(absl::BitGenRef random) const;
  // `count` random entries, repeats possible (eviction, INFO). Cheaper than RandomKey: neighbours
  // come together.
  void Sample(absl::BitGenRef random, size_t count,
              absl::FunctionRef<void(int slot, const Entry&)> visit) const;
  // As Sample, of keys that expire. Looks for them in at most `buckets` buckets (10 ns each), so
  // there may be fewer or none; the next call goes on from there.
  void SampleExpiring(absl::BitGenRef random, size_t count, uint64_t buckets,
                      absl::FunctionRef<void(int slot, const Entry&)> visit);
  // Visits every entry.
  void ForEach(absl::FunctionRef<void(int slot, const Entry&)> visit) const;

  // --- Active expiry. ---

  struct ExpiryStep {
    uint64_t removed = 0;
    uint64_t buckets = 0;  // Looked at.
    bool wrapped = false;  // Went past the last bucket: a full round is done.
    // Keys of whose values parts are due: the caller's to remove. At least kDuePartsMax end the
    // step.
    std::vector<std::string> due_parts;
    // With Due::kName: keys that are due. At least kDuePartsMax end the step.
    std::vector<std::string> due_keys;
  };
  static constexpr size_t kDuePartsMax = 16;
  // What becomes of due keys: they are removed, or left to the caller, who does something between
  // one and the next.
  enum class Due : uint8_t { kRemove, kName };
  // Looks for due keys at the place where the last step ended, until `max_buckets` are looked at or
  // `out_of_time` says so (asked every 64 buckets). Looking at a bucket without due keys costs
  // under 10 ns per key and touches no entry.
  ExpiryStep ExpireSome(UnixMillis now, uint64_t max_buckets, absl::FunctionRef<bool()> out_of_time,
                        Due due = Due::kRemove);

  // Bytes of tables (not of entries). O(1).
  size_t TableMemory() const { return tables_.capacity() * sizeof(tables_[0]) + table_bytes_; }
  void CheckInvariants() const;

  // --- For node/snapshot and node/keyspace. ---
  bool never_used() const { return tables_.empty(); }
  SlotTable* table(int slot) const {
    const auto position = static_cast<size_t>(slot - first_slot_);
    return position < tables_.size() ? tables_[position].get() : nullptr;
  }

 private:
  friend class Keyspace;

  // A slot's position is its index in `tables_` and in the two SlotIndexes.
  int PositionOf(const HashedKey& key) const { return key.slot & (slot_count_ - 1); }
  int PositionOf(const SlotTable& table) const { return table.slot - first_slot_; }
  SlotTable* TableAt(int position) const {
    return tables_.empty() ? nullptr : tables_[position].get();
  }
  SlotTable* TableOf(const HashedKey& key) const { return TableAt(PositionOf(key)); }
  SlotTable& TableFor(const HashedKey& key);
  // Notifies snapshots and the byte account. `entry` is null if the key is absent.
  void BeforeChange(SlotTable& table, const HashedKey& key, const Entry* entry);
  // Notifies snapshots if the key was found, and returns its entry.
  const Entry* BeforeRead(const EntryRef& ref, const HashedKey& key) const;
  // Gives the database another index. A whole database's table gets that slot.
  void Renumber(int index);
  void UpdateAccessPolicy();
  EntryRef Locate(const HashedKey& key) const;
  EntryRef FindLive(const HashedKey& key, UnixMillis now);
  void Touch(Entry& entry, UnixMillis now);
  void TouchModified(const HashedKey& key);
  EntryRef InsertNew(const HashedKey& key, Entry* entry);
  void SignalCreated(const HashedKey& key);
  void SignalOverwritten(const HashedKey& key, bool type_changed);
  bool ListensTo(const Entry& entry) const {
    return entry.kind() == ValueKind::kExtension && shared_.extension_listener != nullptr;
  }
  void SignalLeaving(const HashedKey& key, const Entry& entry) const {
    if (ListensTo(entry)) [[unlikely]]
      shared_.extension_listener->OnLeaving(index_, key, entry);
  }
  // What an entry counts as.
  struct Kinds {
    bool expires;
    bool has_expiring_parts;
  };
  static Kinds KindsOf(const Entry& entry) {
    return {entry.has_expiry(), entry.PartsDue() != kNoExpiry};
  }
  void Count(SlotTable& table, Kinds before, Kinds after);
  void Place(EntryRef& ref, Entry* entry, Kinds before);
  Entry* Remove(EntryRef& ref, const HashedKey& key);
  // Before the value goes. Listeners look keys up: `ref` is found again.
  void TellDeparture(EntryRef& ref, const HashedKey& key, Departure why) {
    if (shared_.departure_listener != nullptr) [[unlikely]]
      TellDepartureSlow(ref, key, why);
  }
  void TellDepartureSlow(EntryRef& ref, const HashedKey& key, Departure why);
  void Release(Entry* entry, bool lazy);
  void RemoveExpired(EntryRef& ref, const HashedKey& key);
  // Takes the slot's table out of the counts. Null if there is none.
  std::unique_ptr<SlotTable> Unlink(int slot);
  void DetachTable(int slot);
  uint64_t SweepBucket(SlotTable& table, uint32_t bucket, Due due_keys, ExpiryStep& step);

  int index_;
  int first_slot_;
  int slot_count_;  // A power of two.
  AccessPolicy access_policy_;
  SharedState& shared_;
  std::vector<std::unique_ptr<SlotTable>> tables_;  // Empty until the first key.
  SlotIndex index_of_slots_;
  SlotIndex index_of_expiring_;
  uint64_t with_expiring_parts_ = 0;
  size_t table_bytes_ = 0;  // The sum of SlotTable::CountedBytes() over `tables_`.
  UnixMillis now_ = 0;      // Of the last operation that changes something.
  // Where active expiry goes on.
  int expiry_position_ = 0;
  uint32_t expiry_bucket_ = 0;
  // Where a search for keys that expire goes on; position -1: anywhere.
  int sample_position_ = -1;
  uint32_t sample_bucket_ = 0;
  std::optional<slots::WholeDatabase> record_;
  uint64_t search_bytes_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_DATABASE_H_
