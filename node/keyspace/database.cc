#include "node/keyspace/database.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/random/uniform_int_distribution.h"
#include "node/keyspace/whole_table.h"
#include "node/types/expiry_note.h"
#include "slots/base/check.h"
#include "slots/ids.h"

namespace slotmesh::node {
namespace {

// Values that take fewer releases than this are freed at once, lazily or not.
constexpr size_t kLazyFreeEffort = 64;
// The system takes about a millisecond to take that many bytes back.
constexpr size_t kLazyFreeBytes = 4 << 20;

bool TakesLongToFree(const Entry& entry, int database) {
  if (!entry.is_string()) return entry.FreeEffort(database) > kLazyFreeEffort;
  return !entry.is_integer() && entry.string_length() > kLazyFreeBytes;
}

// `reclaimer` may be null.
void FreeUnlinked(Entry* entry, int database, Reclaimer* reclaimer) {
  if (reclaimer != nullptr && TakesLongToFree(*entry, database)) {
    reclaimer->TakeEntry(entry);
  } else {
    Entry::Free(entry);
  }
}

// The note of an entry that expires, or of whose value parts do.
uint16_t NoteOf(const Entry& entry, UnixMillis now) {
  const UnixMillis parts = entry.PartsDue();
  if (parts == kNoExpiry || !entry.has_expiry()) [[likely]] {
    return ExpiryNote(parts == kNoExpiry ? entry.expiry() : parts, now);
  }
  return ExpiryNote(std::min(parts, entry.expiry()), now);
}

}  // namespace

Database::Database(int index, SharedState& shared, bool whole)
    : index_(index),
      first_slot_(whole ? index : 0),
      slot_count_(shared.cluster && !whole ? slots::kSlotCount : 1),
      access_policy_(shared.access_policy),
      shared_(shared),
      index_of_slots_(slot_count_),
      index_of_expiring_(slot_count_) {}

Database::~Database() = default;

void Database::set_record(std::optional<slots::WholeDatabase> record) {
  CHECK(whole());
  record_ = std::move(record);
  UpdateAccessPolicy();
}

void Database::UpdateAccessPolicy() {
  access_policy_ = shared_.access_policy;
  if (limit().policy.empty()) return;
  access_policy_ = AccessPolicy::kLru;
  if (limit().policy.ends_with("-lfu")) access_policy_ = AccessPolicy::kLfu;
  if (limit().policy.ends_with("-lrm")) access_policy_ = AccessPolicy::kLrm;
}

SlotTable& Database::TableFor(const HashedKey& key) {
  if (tables_.empty()) tables_.resize(slot_count_);
  std::unique_ptr<SlotTable>& table = tables_[PositionOf(key)];
  if (table == nullptr) {
    CHECK_LT(first_slot_, slots::kAllSlotCount);  // Nobody may write to the absent database.
    table = whole() ? std::make_unique<WholeTable>(shared_.hash_seed)
                    : std::make_unique<SlotTable>(shared_.hash_seed);
    table->slot = static_cast<uint16_t>(SlotOf(key));
    table->walk_epoch = shared_.walk_epoch;
    table_bytes_ += table->CountedBytes();
  }
  return *table;
}

inline void Database::BeforeChange(SlotTable& table, const HashedKey& key, const Entry* entry) {
  if (shared_.change_guard != nullptr) [[unlikely]] {
    shared_.change_guard->BeforeChange(*this, table, key.hash, entry);
  }
  if (whole()) WholeTable::Of(table).account.Open(key, entry);
}

inline const Entry* Database::BeforeRead(const EntryRef& ref, const HashedKey& key) const {
  if (shared_.change_guard != nullptr && ref) [[unlikely]] {
    shared_.change_guard->BeforeRead(*this, *ref.table, key.hash, *ref);
  }
  return ref.entry;
}

// --- Looking up ---

[[gnu::flatten]] EntryRef Database::Locate(const HashedKey& key) const {
  SlotTable* table = TableOf(key);
  if (table == nullptr) return {};
  const EntryTable::Position at = table->Find(key.hash, key.bytes);
  if (!at) return {};
  return {EntryTable::At(at), table, at};
}

[[gnu::flatten]] EntryRef Database::FindLive(const HashedKey& key, UnixMillis now) {
  EntryRef ref = Locate(key);
  if (!ref || !ref->has_expiry() || !ref->IsExpired(now)) return ref;
  switch (shared_.expiry_mode) {
    case ExpiryMode::kDelete:
      if (!shared_.IsFrozen(SlotOf(key))) RemoveExpired(ref, key);
      return {};
    case ExpiryMode::kHide:
      return {};
    case ExpiryMode::kIgnore:
      break;
  }
  return ref;
}

void Database::Touch(Entry& entry, UnixMillis now) {
  if (!shared_.touching) [[unlikely]]
    return;
  uint32_t clock;
  if (access_policy_ == AccessPolicy::kLru) [[likely]] {
    clock = LruClock(now);
  } else if (access_policy_ == AccessPolicy::kLrm) {
    return;
  } else {
    // xorshift64*
    uint64_t& state = shared_.lfu_random;
    state ^= state >> 12;
    state ^= state << 25;
    state ^= state >> 27;
    const auto random = static_cast<uint32_t>((state * 0x2545f4914f6cdd1d) >> 32);
    clock = LfuTouched(entry.access_clock(), now, random, shared_.lfu);
  }
  if (entry.access_clock() == clock) return;
  // As in Redis, reads must not double the memory while a child shares it.
  if (shared_.change_guard != nullptr && shared_.change_guard->SharesEntries()) [[unlikely]]
    return;
  entry.set_access_clock(clock);
}

void Database::TouchModified(const HashedKey& key) {
  if (const EntryRef ref = Locate(key)) ref->set_access_clock(LruClock(now_));
}

// FindRead and FindWrite are flattened, so that the look-up keeps its result in registers.
[[gnu::flatten]] const Entry* Database::FindRead(const HashedKey& key, UnixMillis now, Lookup how) {
  const EntryRef ref = FindLive(key, now);
  if (!ref) {
    shared_.stats.misses += how.count;
    return nullptr;
  }
  shared_.stats.hits += how.count;
  if (how.touch) Touch(*ref, now);
  return BeforeRead(ref, key);
}

[[gnu::flatten]] EntryRef Database::FindWrite(const HashedKey& key, UnixMillis now) {
  now_ = now;
  EntryRef ref = FindLive(key, now);
  if (!ref) return {};
  BeforeChange(*ref.table, key, ref.entry);
  Touch(*ref, now);
  return ref;
}

bool Database::ContainsRaw(const HashedKey& key) const { return FindRaw(key) != nullptr; }

const Entry* Database::FindRaw(const HashedKey& key) const { return BeforeRead(Locate(key), key); }

// --- Putting in and taking out ---

EntryRef Database::InsertNew(const HashedKey& key, Entry* entry) {
  SlotTable& table = TableFor(key);
  BeforeChange(table, key, nullptr);
  entry->set_access_clock(access_policy_ != AccessPolicy::kLfu ? LruClock(now_)
                                                               : LfuClock(kLfuInitial, now_));
  table_bytes_ -= table.CountedBytes();
  const auto at = table.Insert(key.hash, entry, NoteOf(*entry, now_));
  table_bytes_ += table.CountedBytes();
  index_of_slots_.Add(PositionOf(key), 1);
  Count(table, {false, false}, KindsOf(*entry));
  SignalPlaced(key, *entry);
  return {entry, &table, at};
}

void Database::SignalCreated(const HashedKey& key) {
  if (shared_.touch_listener != nullptr) shared_.touch_listener->OnCreated(index_, key);
}

void Database::SignalOverwritten(const HashedKey& key, bool type_changed) {
  if (access_policy_ == AccessPolicy::kLrm) [[unlikely]]
    TouchModified(key);
  if (shared_.touch_listener == nullptr) return;
  shared_.touch_listener->OnOverwritten(index_, key, type_changed);
}

void Database::Count(SlotTable& table, Kinds before, Kinds after) {
  const int expiring = static_cast<int>(after.expires) - static_cast<int>(before.expires);
  table.expiring += expiring;
  if (expiring != 0) index_of_expiring_.Add(PositionOf(table), expiring);
  const int with_parts =
      static_cast<int>(after.has_expiring_parts) - static_cast<int>(before.has_expiring_parts);
  table.with_expiring_parts += with_parts;
  with_expiring_parts_ += with_parts;
}

void Database::PartsChanged(EntryRef& ref, bool had) {
  const Kinds after = KindsOf(*ref);
  if (!had && !after.has_expiring_parts) return;
  Count(*ref.table, {after.expires, had}, after);
  EntryTable::SetNote(ref.position, NoteOf(*ref, now_));
}

// The entry stands for the one that `ref` pointed to.
// Making `entry` may free the old one, so callers compute `before` in an earlier statement.
void Database::Place(EntryRef& ref, Entry* entry, Kinds before) {
  if (entry != ref.entry) {
    EntryTable::Replace(ref.position, entry);
    ref.entry = entry;
  }
  if (before.expires || before.has_expiring_parts || entry->has_expiry()) [[unlikely]] {
    EntryTable::SetNote(ref.position, NoteOf(*entry, now_));
    Count(*ref.table, before, KindsOf(*entry));
  }
}

Entry* Database::Remove(EntryRef& ref, const HashedKey& key) {
  SignalLeaving(key, *ref);
  SlotTable* table = ref.table;
  table_bytes_ -= table->CountedBytes();
  Entry* entry = table->Erase(key.hash, ref.position);
  index_of_slots_.Add(PositionOf(key), -1);
  Count(*table, KindsOf(*entry), {false, false});
  if (table->size() == 0 && !table->walking()) {
    tables_[PositionOf(key)].reset();
  } else {
    table_bytes_ += table->CountedBytes();
  }
  ref = {};
  return entry;
}

void Database::Release(Entry* entry, bool lazy) {
  entry->TellUnlinked(index_);
  FreeUnlinked(entry, index_, lazy ? shared_.reclaimer : nullptr);
}

void Database::TellDepartureSlow(EntryRef& ref, const HashedKey& key, Departure why) {
  shared_.departure_listener->OnDeparture(index_, key, why);
  ref = Locate(key);
  CHECK(ref);
}

[[gnu::noinline]] void Database::RemoveExpired(EntryRef& ref, const HashedKey& key) {
  TellDeparture(ref, key, Departure::kExpired);
  BeforeChange(*ref.table, key, ref.entry);
  Entry* entry = Remove(ref, key);
  entry->TellUnlinked(index_);
  ++shared_.stats.expired;
  if (shared_.touch_listener != nullptr) {
    shared_.touch_listener->OnTouchedByItself(index_, key);
  }
  if (shared_.removal_listener != nullptr) {
    shared_.removal_listener->OnRemoved(index_, key, Removal::kExpired);
  }
  // Last, because `key` may view the entry's bytes.
  FreeUnlinked(entry, index_, shared_.lazy_expire ? shared_.reclaimer : nullptr);
}

// --- Strings ---

void Database::SetString(const HashedKey& key, std::string_view value, const SetOptions& options,
                         UnixMillis now) {
  now_ = now;
  EntryRef ref = Locate(key);
  if (ref && ref->has_expiry()) [[unlikely]] {
    if (ref->IsExpired(now) && shared_.expiry_mode == ExpiryMode::kDelete) RemoveExpired(ref, key);
  }
  if (!ref) {
    InsertNew(key, Entry::NewString(key.bytes, value, options.expiry, options.source));
    SignalCreated(key);
    return;
  }
  BeforeChange(*ref.table, key, ref.entry);
  SetString(ref, key, value, options);
  Touch(*ref, now);
}

void Database::SetString(EntryRef& ref, const HashedKey& key, std::string_view value,
                         const SetOptions& options) {
  if (!options.in_place) TellDeparture(ref, key, Departure::kOverwritten);
  const Kinds before = KindsOf(*ref);
  const bool was_string = ref->is_string();
  if (!was_string) SignalLeaving(key, *ref);
  const UnixMillis expiry = options.keep_ttl ? ref->expiry() : options.expiry;
  if ((ref->has_metadata() && !options.in_place) || TakesLongToFree(*ref, index_)) [[unlikely]] {
    Entry* const old = ref.entry;
    Entry* const entry = Entry::NewString(key.bytes, value, expiry, options.source);
    entry->set_access_clock(old->access_clock());
    Place(ref, entry, before);
    Release(old, shared_.lazy_delete);
  } else {
    if (!was_string) ref->TellUnlinked(index_);
    Place(ref, Entry::WithString(ref.entry, value, expiry, options.source), before);
  }
  options.in_place ? SignalModified(key) : SignalOverwritten(key, !was_string);
}

void Database::SetInteger(EntryRef& ref, const HashedKey& key, int64_t value) {
  const Kinds before = {ref->has_expiry(), false};
  Place(ref, Entry::WithInteger(ref.entry, value), before);
  SignalModified(key);
}

char* Database::ResizeString(EntryRef& ref, const HashedKey& key, size_t length) {
  CHECK(ref->is_string());
  const Kinds before = {ref->has_expiry(), false};
  Place(ref, Entry::WithLength(ref.entry, length), before);
  SignalModified(key);
  return ref->mutable_bytes();
}

char* Database::MutableString(EntryRef& ref) {
  CHECK(ref->is_string());
  const Kinds before = {ref->has_expiry(), false};
  Place(ref, Entry::WithLength(ref.entry, ref->string_length()), before);
  return ref->mutable_bytes();
}

void Database::AppendString(EntryRef& ref, const HashedKey& key, std::string_view bytes) {
  const size_t length = ref->string_length();
  char* to = ResizeString(ref, key, length + bytes.size());
  std::copy(bytes.begin(), bytes.end(), to + length);
}

// --- Any kind ---

EntryRef Database::Insert(const HashedKey& key, Entry* entry, UnixMillis now) {
  now_ = now;
  const EntryRef ref = InsertNew(key, entry);
  SignalCreated(key);
  return ref;
}

EntryRef Database::Replace(const HashedKey& key, Entry* entry, UnixMillis now) {
  EntryRef old = FindWrite(key, now);
  if (!old) return Insert(key, entry, now);
  TellDeparture(old, key, Departure::kOverwritten);
  const bool type_changed =
      entry->is_string() ? !old->is_string() : old->type_name() != entry->type_name();
  Release(Remove(old, key), shared_.lazy_delete);
  const EntryRef ref = InsertNew(key, entry);
  SignalOverwritten(key, type_changed);
  return ref;
}

void Database::SetMetadata(EntryRef& ref, KeyMetadata* metadata) {
  const Kinds before = KindsOf(*ref);
  Place(ref, Entry::WithMetadata(ref.entry, metadata), before);
}

void Database::SetExpiry(EntryRef& ref, const HashedKey& key, UnixMillis expiry) {
  const Kinds before = KindsOf(*ref);
  Place(ref, Entry::WithExpiry(ref.entry, expiry), before);
  SignalModified(key);
}

bool Database::Delete(const HashedKey& key, UnixMillis now, bool lazy, Departure why) {
  EntryRef ref = FindWrite(key, now);
  if (!ref) return false;
  TellDeparture(ref, key, why);
  if (why == Departure::kExpired) ++shared_.stats.expired;
  Entry* entry = Remove(ref, key);
  SignalModified(key);
  Release(entry, lazy);
  return true;
}

Entry* Database::Extract(EntryRef& ref, const HashedKey& key) {
  TellDeparture(ref, key, Departure::kDeleted);
  Entry* entry = Remove(ref, key);
  // A module's value is unlinked from its old name. Metadata has a callback for that.
  if (entry->kind() == ValueKind::kModule) {
    entry->object()->type()->OnUnlinked(*entry->object(), {entry->key(), index_});
  }
  SignalModified(key);
  return entry;
}

bool Database::Evict(const HashedKey& key, bool lazy, absl::FunctionRef<void(bool gone)> around) {
  EntryRef ref = Locate(key);
  if (!ref || shared_.IsFrozen(SlotOf(key))) return false;
  TellDeparture(ref, key, Departure::kEvicted);
  BeforeChange(*ref.table, key, ref.entry);
  around(false);
  Release(Remove(ref, key), lazy);
  around(true);
  ++shared_.stats.evicted;
  if (shared_.touch_listener != nullptr) {
    shared_.touch_listener->OnTouchedByItself(index_, key);
  }
  if (shared_.removal_listener != nullptr) {
    shared_.removal_listener->OnRemoved(index_, key, Removal::kEvicted);
  }
  return true;
}

// --- All keys ---

uint64_t Database::Scan(uint64_t cursor, int slot,
                        absl::FunctionRef<void(const Entry&)> visit) const {
  if (slot >= 0 && !HasSlot(slot) && shared_.cluster) return 0;
  if (slot_count_ == 1) {
    const SlotTable* table = TableAt(0);
    return table == nullptr ? 0 : table->Scan(cursor, visit);
  }
  // Low bits: the slot. Above them: the table's cursor.
  constexpr int kSlotBits = 14;
  static_assert(1 << kSlotBits == slots::kSlotCount);
  const int from = static_cast<int>(cursor & (slots::kSlotCount - 1));
  int at = slot >= 0 ? slot : index_of_slots_.NextNonEmpty(from);
  if (at < 0) return 0;
  const SlotTable* table = this->table(at);
  const uint64_t next =
      table == nullptr ? 0 : table->Scan(at == from ? cursor >> kSlotBits : 0, visit);
  if (next != 0) return next << kSlotBits | static_cast<uint64_t>(at);
  if (slot >= 0) return 0;
  at = index_of_slots_.NextNonEmpty(at + 1);
  return at < 0 ? 0 : static_cast<uint64_t>(at);
}

const Entry* Database::RandomKey(absl::BitGenRef random) const {
  if (size() == 0) return nullptr;
  const auto below = [&](uint64_t n) {
    return absl::uniform_int_distribution<uint64_t>(0, n - 1)(random);
  };
  return TableAt(index_of_slots_.SlotOfRank(below(size())))->Sample(below);
}

void Database::Sample(absl::BitGenRef random, size_t count,
                      absl::FunctionRef<void(int slot, const Entry&)> visit) const {
  if (size() == 0) return;
  absl::uniform_int_distribution<uint64_t> rank(0, size() - 1);
  absl::uniform_int_distribution<uint64_t> any;
  while (count > 0) {
    const int slot = first_slot_ + index_of_slots_.SlotOfRank(rank(random));
    table(slot)->Scan(any(random), [&](const Entry& entry) {
      if (count == 0) return;
      --count;
      visit(slot, entry);
    });
  }
}

void Database::SampleExpiring(absl::BitGenRef random, size_t count, uint64_t buckets,
                              absl::FunctionRef<void(int slot, const Entry&)> visit) {
  const auto below = [&](uint64_t n) {
    return absl::uniform_int_distribution<uint64_t>(0, n - 1)(random);
  };
  while (count > 0 && expiring() > 0) {
    SlotTable* table = sample_position_ < 0 ? nullptr : TableAt(sample_position_);
    if (table == nullptr || table->expiring == 0) {
      sample_position_ = index_of_expiring_.SlotOfRank(below(expiring()));
      table = TableAt(sample_position_);
      sample_bucket_ = static_cast<uint32_t>(below(table->bucket_count()));
    }
    bool found = false;
    for (; !found && buckets > 0; --buckets) {
      if (sample_bucket_ >= table->bucket_count()) sample_bucket_ = 0;
      table->VisitBucket(sample_bucket_++, [&](EntryTable::Position at) {
        if (count == 0 || EntryTable::NoteAt(at) == kNoExpiryNote) return;
        const Entry& entry = *EntryTable::At(at);
        if (!entry.has_expiry()) return;
        --count;
        found = true;
        visit(table->slot, entry);
      });
    }
    if (!found) return;
    sample_position_ = -1;
  }
}

void Database::ForEach(absl::FunctionRef<void(int slot, const Entry&)> visit) const {
  for (int slot = NextSlotWithKeys(0); slot >= 0; slot = NextSlotWithKeys(slot + 1)) {
    table(slot)->ForEach([&](const Entry& entry) { visit(slot, entry); });
  }
}

// --- Active expiry ---

// Removes what is due in a bucket; entries that only looked due get a new note, those with parts
// that are due keep theirs.
uint64_t Database::SweepBucket(SlotTable& table, uint32_t bucket, Due due_keys, ExpiryStep& step) {
  std::vector<std::string>& due_parts = step.due_parts;
  std::array<Entry*, 16> due;
  const size_t known_parts = due_parts.size();
  uint64_t removed = 0;
  size_t count = due.size();
  // Removals shrink the table, perhaps by this bucket.
  while (count == due.size() && bucket < table.bucket_count()) {
    count = 0;
    due_parts.resize(known_parts);
    table.VisitBucket(bucket, [&](EntryTable::Position at) {
      if (!NoteIsDue(EntryTable::NoteAt(at), now_) || count == due.size()) return;
      const Entry* entry = EntryTable::At(at);
      if (entry->IsExpired(now_)) {
        due[count++] = EntryTable::At(at);
      } else if (const UnixMillis parts = entry->PartsDue(); parts != kNoExpiry && parts < now_) {
        due_parts.emplace_back(entry->key());
      } else {
        EntryTable::SetNote(at, NoteOf(*entry, now_));
      }
    });
    if (due_keys == Due::kName) {
      // If there are more in here, a later round meets them.
      for (size_t i = 0; i < count; ++i) step.due_keys.emplace_back(due[i]->key());
      return 0;
    }
    for (size_t i = 0; i < count; ++i) {
      const std::string_view bytes = due[i]->key();
      const HashedKey key = {bytes, HashBytes(bytes, table.seed()), table.slot};
      EntryRef ref = Locate(key);
      const bool last = ref.table->size() == 1;  // Its table may go with it.
      RemoveExpired(ref, key);
      ++removed;
      if (last) return removed;
    }
  }
  return removed;
}

Database::ExpiryStep Database::ExpireSome(UnixMillis now, uint64_t max_buckets,
                                          absl::FunctionRef<bool()> out_of_time, Due due) {
  constexpr uint64_t kBucketsPerClockCheck = 64;
  ExpiryStep step;
  now_ = now;
  while (expiring() + with_expiring_parts_ > 0 && step.buckets < max_buckets &&
         step.due_parts.size() < kDuePartsMax && step.due_keys.size() < kDuePartsMax) {
    SlotTable* table = TableAt(expiry_position_);
    if (table == nullptr || table->expiring + table->with_expiring_parts == 0 ||
        expiry_bucket_ >= table->bucket_count() || shared_.IsFrozen(table->slot)) {
      expiry_bucket_ = 0;
      expiry_position_ = index_of_slots_.NextNonEmpty(expiry_position_ + 1);
      if (expiry_position_ >= 0) continue;
      expiry_position_ = 0;
      step.wrapped = true;
      break;
    }
    step.removed += SweepBucket(*table, expiry_bucket_++, due, step);
    if (++step.buckets % kBucketsPerClockCheck == 0 && out_of_time()) break;
  }
  if (expiring() + with_expiring_parts_ == 0) step.wrapped = true;
  return step;
}

}  // namespace slotmesh::node
