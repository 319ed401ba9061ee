#include "node/types/hash.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "node/codec/rdb_writer.h"
#include "node/data/hash.h"
#include "node/data/size_class.h"
#include "node/types/expiry_note.h"
#include "slots/base/check.h"

namespace slotmesh::node {

class HashValueType final : public CompactTypeFor<Hash> {
 public:
  Encoding EncodingOf(const Object& object) const override { return Of(object).encoding(); }
  size_t FreeEffort(const Object& object) const override {
    return Of(object).is_table() ? Of(object).size() : 1;
  }
  // Only a hash with fields that expire needs a form that older readers do not know.
  RdbType RdbTypeOf(const Object& object) const override {
    if (Of(object).encoding() == Encoding::kListpack) return RdbType::kHashListpack;
    return Of(object).expiring() > 0 ? RdbType::kHash2 : RdbType::kHash;
  }
  bool SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                     RdbWriter& writer) const override {
    const Hash& hash = Of(object);
    if (!hash.is_table()) {
      SerialisePack(hash, writer);
      return true;
    }
    constexpr uint32_t kAhead = 2;
    const bool with_expiry = hash.expiring() > 0;
    const size_t begin = writer.size();
    const bool for_redis = with_expiry && writer.for_redis();
    if (!std::exchange(place->begun, true)) {
      if (for_redis) writer.Millis(0);  // What the expiries are counted from.
      writer.Length(hash.size());
    }
    const FieldTable& fields = hash.table().fields;
    while (place->next < fields.bucket_count() && writer.size() - begin < bytes) {
      const auto bucket = static_cast<uint32_t>(place->next++);
      fields.PrefetchElementsAt(bucket + kAhead);
      fields.VisitBucket(bucket, [&](FieldTable::Position at) {
        const Hash::Pair pair = Hash::PairOf(*FieldTable::At(at));
        if (for_redis) writer.Length(pair.expiry == kNoExpiry ? 0 : pair.expiry + 1);
        writer.String(pair.field);
        writer.String(pair.value);
        if (with_expiry && !for_redis)
          writer.Millis(pair.expiry == kNoExpiry ? kRdbNoExpiry : pair.expiry);
      });
    }
    return place->next == fields.bucket_count();
  }
  void Digest(const Object& object, DigestSink& sink) const override {
    Of(object).ForEach({.hide_expired = false}, [&](const Hash::Pair& pair) {
      if (pair.expiry == kNoExpiry) return sink.Unordered({pair.field, pair.value});
      sink.Unordered({pair.field, pair.value, std::to_string(pair.expiry)});
    });
  }
  Object* Relocate(Object* object, MemoryMover& mover, RelocationPlace* place,
                   const KeyPlace&) const override {
    auto& hash = static_cast<Hash&>(*object);
    if (!hash.is_table()) {
      hash.Write<FieldPack>()->Relocate(mover);
      place->done = true;
      return object;
    }
    Hash::Table* const old = &hash.table();
    hash.Hold(Hash::Form::kTable,
              mover.Move(old, [&](Hash::Table& copy) { copy.fields.OnMovedFrom(old->fields); }));
    hash.table().expiries.reset(mover.Move(hash.table().expiries.release()));
    place->done = hash.table().fields.RelocateSome(&place->next, mover);
    return object;
  }
  UnixMillis NextDue(const Object& object) const override { return Of(object).NextDue(); }

 private:
  static void SerialisePack(const Hash& hash, RdbWriter& writer) {
    if (hash.encoding() == Encoding::kListpack) return writer.String(hash.pack()->ToListpack());
    writer.Length(hash.size());
    hash.ForEach({}, [&](const Hash::Pair& pair) {
      writer.String(pair.field);
      writer.String(pair.value);
    });
  }
};

namespace {

const HashValueType kHashType;

}  // namespace

const ValueType& HashType() { return kHashType; }

Hash::Hash() : CompactObject(kKind) { Emplace<FieldPack>(Form::kPack); }

Hash::Hash(std::string_view valid_listpack, const TypeSettings& settings) : CompactObject(kKind) {
  Emplace<FieldPack>(Form::kPack,
                     ListpackView(reinterpret_cast<const uint8_t*>(valid_listpack.data())),
                     settings.shared_names);
}

Hash::~Hash() {
  if (!is_table()) {
    Destroy<FieldPack>();
    return;
  }
  while (!table().fields.Drain(64, &HashField::Free)) continue;
  delete &table();
}

uint64_t Hash::size() const { return is_table() ? table().fields.size() : pack()->count(); }

uint64_t Hash::CountVisible(const FieldClock& clock) const {
  if (!clock.hide_expired || expiring() == 0) return size();
  uint64_t count = 0;
  ForEach(clock, [&](const Pair&) { ++count; });
  return count;
}

// --- Looking up ---

FieldTable::Position Hash::FindInTable(std::string_view field, uint64_t hash,
                                       const FieldClock& clock) const {
  const FieldTable::Position at = table().fields.Find(hash, field);
  if (at && clock.Hides(*FieldTable::At(at))) return {};
  return at;
}

bool Hash::Find(std::string_view field, const FieldClock& clock, Scratch& scratch,
                Pair* pair) const {
  if (!is_table()) {
    std::string_view value;
    if (!pack()->Find(field, scratch.value, &value)) return false;
    *pair = {field, value};
    return true;
  }
  const FieldTable::Position at =
      FindInTable(field, HashBytes(field, table().fields.seed()), clock);
  if (at) *pair = PairOf(*FieldTable::At(at));
  return static_cast<bool>(at);
}

bool Hash::Contains(std::string_view field, const FieldClock& clock) const {
  if (!is_table()) return pack()->Contains(field);
  return static_cast<bool>(FindInTable(field, HashBytes(field, table().fields.seed()), clock));
}

// --- Changing ---

bool Hash::AdmitToPack(std::string_view field, std::string_view value,
                       const TypeSettings& settings) {
  const size_t bytes = field.size() + value.size();
  const uint64_t longest = settings.hash_max_listpack_value;
  if (form() == Form::kPack && field.size() <= longest && value.size() <= longest)
    return pack()->CanGrow(bytes);
  set_form(Form::kWidePack);
  return size() < kWideFieldsMax && pack()->size_bytes() + bytes <= kWideBytesMax;
}

bool Hash::Put(std::string_view field, std::string_view value, const PutOptions& options,
               const FieldClock& clock, const TypeSettings& settings) {
  if (!is_table()) {
    if (options.expiry == kNoExpiry && AdmitToPack(field, value, settings)) {
      if (!Write<FieldPack>()->Put(field, value, settings.shared_names)) return false;
      if (size() > settings.hash_max_listpack_entries) ConvertToTable(settings.hash_seed);
      return true;
    }
    ConvertToTable(settings.hash_seed);
  }
  return PutInTable(field, value, options, clock);
}

HashField* Hash::Table::NewField(std::string_view name, std::string_view value, UnixMillis expiry) {
  HashField* field = HashField::New(name, value, expiry);
  field_bytes += field->MemoryUsage();
  return field;
}

HashField* Hash::Table::ChangeField(HashField* field, std::string_view value, UnixMillis expiry) {
  field_bytes -= field->MemoryUsage();
  field = HashField::With(field, value, expiry);
  field_bytes += field->MemoryUsage();
  return field;
}

bool Hash::PutInTable(std::string_view field, std::string_view value, const PutOptions& options,
                      const FieldClock& clock) {
  FieldTable& fields = table().fields;
  const uint64_t hash = HashBytes(field, fields.seed());
  const FieldTable::Position at = fields.Find(hash, field);
  if (!at) {
    const FieldTable::Position place =
        fields.Insert(hash, table().NewField(field, value, options.expiry));
    if (options.expiry != kNoExpiry) NoteExpiry(place, kNoExpiry, options.expiry, clock.now);
    return true;
  }
  HashField* old = FieldTable::At(at);
  const bool was_hidden = clock.Hides(*old);
  const UnixMillis before = old->expiry();
  const UnixMillis after = options.keep_expiry && !was_hidden ? before : options.expiry;
  HashField* changed = table().ChangeField(old, value, after);
  if (changed != old) FieldTable::Replace(at, changed);
  if (before != after) NoteExpiry(at, before, after, clock.now);
  return was_hidden;
}

void Hash::Expect(uint64_t fields, const TypeSettings& settings) {
  if (!is_table() && fields > settings.hash_max_listpack_entries) {
    ConvertToTable(settings.hash_seed);
  }
}

void Hash::Erase(uint64_t hash, FieldTable::Position at) {
  HashField* field = table().fields.Erase(hash, at);
  if (field->expires() && --table().expiries->count == 0) table().expiries.reset();
  table().field_bytes -= field->MemoryUsage();
  HashField::Free(field);
}

bool Hash::Remove(std::string_view field, const FieldClock& clock, const TypeSettings& settings) {
  if (!is_table()) return Write<FieldPack>()->Erase(field, settings.shared_names);
  const uint64_t hash = HashBytes(field, table().fields.seed());
  const FieldTable::Position at = FindInTable(field, hash, clock);
  if (at) Erase(hash, at);
  return static_cast<bool>(at);
}

void Hash::ConvertToTable(uint64_t seed) {
  auto* table = new Table(seed);
  ForEach({.hide_expired = false}, [&](const Pair& pair) {
    const uint64_t hash = HashBytes(pair.field, seed);
    // A payload that was not checked in depth may hold a field twice: the first counts.
    if (table->fields.Find(hash, pair.field)) return;
    table->fields.Insert(hash, table->NewField(pair.field, pair.value, kNoExpiry));
  });
  Destroy<FieldPack>();
  Hold(Form::kTable, table);
}

// --- Expiry ---

uint64_t Hash::expiring() const {
  return is_table() && table().expiries != nullptr ? table().expiries->count : 0;
}

UnixMillis Hash::NextDue() const {
  if (expiring() == 0) return kNoExpiry;
  return std::max(table().expiries->earliest, table().expiries->pause_until);
}

void Hash::NoteExpiry(FieldTable::Position at, UnixMillis before, UnixMillis after,
                      UnixMillis now) {
  FieldTable::SetNote(at, ExpiryNote(after, now));
  std::unique_ptr<Expiries>& expiries = table().expiries;
  if (expiries == nullptr) expiries = std::make_unique<Expiries>();
  expiries->count += static_cast<uint64_t>(after != kNoExpiry) - (before != kNoExpiry ? 1 : 0);
  if (expiries->count == 0) return expiries.reset();
  if (after == kNoExpiry) return;
  expiries->earliest = std::min(expiries->earliest, after);
  expiries->earliest_met = std::min(expiries->earliest_met, after);
}

void Hash::SetExpiry(std::string_view field, UnixMillis expiry, const FieldClock& clock,
                     const TypeSettings& settings) {
  if (!is_table()) {
    if (expiry == kNoExpiry) return;
    ConvertToTable(settings.hash_seed);
  }
  FieldTable& fields = table().fields;
  const FieldTable::Position at = fields.Find(HashBytes(field, fields.seed()), field);
  CHECK(static_cast<bool>(at));
  HashField* old = FieldTable::At(at);
  const UnixMillis before = old->expiry();
  if (before == expiry) return;
  HashField* changed = table().ChangeField(old, old->value(), expiry);
  if (changed != old) FieldTable::Replace(at, changed);
  NoteExpiry(at, before, expiry, clock.now);
}

// Removes what is due in the bucket of the sweep and renews the notes of what only looked due.
void Hash::SweepBucket(UnixMillis now, uint64_t fields_max, uint64_t* removed,
                       absl::FunctionRef<void(std::string_view)> visit) {
  FieldTable& fields = table().fields;
  Expiries& expiries = *table().expiries;
  absl::InlinedVector<HashField*, 16> due;
  fields.VisitBucket(expiries.bucket, [&](FieldTable::Position at) {
    const uint16_t note = FieldTable::NoteAt(at);
    if (note == kNoExpiryNote) return;
    if (!NoteIsDue(note, now)) {
      expiries.earliest_met = std::min(expiries.earliest_met, NoteNotBefore(note, now));
      return;
    }
    HashField* field = FieldTable::At(at);
    if (field->IsExpired(now) && *removed + due.size() < fields_max) {
      due.push_back(field);
      return;
    }
    FieldTable::SetNote(at, ExpiryNote(field->expiry(), now));
    expiries.earliest_met = std::min(expiries.earliest_met, field->expiry());
  });
  for (HashField* field : due) {
    visit(field->name());
    const uint64_t hash = HashBytes(field->name(), fields.seed());
    Erase(hash, fields.Find(hash, field->name()));
    ++*removed;
    if (table().expiries == nullptr) return;
  }
}

void Hash::EndSweep(UnixMillis now) {
  // A sweep of a big table is not begun again at once: it may take at most a few percent of the
  // time.
  constexpr uint32_t kBucketsPerPauseMillisecond = 200;
  Expiries& expiries = *table().expiries;
  const uint32_t buckets = table().fields.bucket_count();
  // Where the table shrank, fields may have moved to buckets that had been passed.
  const bool may_have_missed = buckets < expiries.buckets_at_begin;
  expiries.earliest = may_have_missed ? INT64_MIN : expiries.earliest_met;
  expiries.pause_until = now + buckets / kBucketsPerPauseMillisecond;
  expiries.buckets_at_begin = 0;
}

bool Hash::RemoveDue(UnixMillis now, const Sweep& bounds,
                     absl::FunctionRef<void(std::string_view)> visit) {
  uint64_t removed = 0;
  uint64_t looked = 0;
  while (expiring() > 0) {
    Expiries& expiries = *table().expiries;
    if (expiries.buckets_at_begin == 0) {
      if (NextDue() >= now) return true;
      expiries.bucket = 0;
      expiries.buckets_at_begin = table().fields.bucket_count();
      expiries.earliest_met = INT64_MAX;
    }
    if (expiries.bucket >= table().fields.bucket_count()) {
      EndSweep(now);
      return NextDue() >= now;
    }
    if (removed >= bounds.fields_max || looked++ >= bounds.buckets_max) return false;
    SweepBucket(now, bounds.fields_max, &removed, visit);
    // A bucket with more than may go now is looked at again.
    if (removed < bounds.fields_max && expiring() > 0) ++table().expiries->bucket;
  }
  return true;
}

// --- The whole ---

bool Hash::Random(absl::BitGenRef random, const FieldClock& clock, Scratch& scratch,
                  Pair* pair) const {
  if (empty()) return false;
  if (!is_table()) {
    const auto index = static_cast<uint32_t>(Below(random, size()));
    const FieldPack::Pair packed = pack()->At(index, scratch);
    *pair = {packed.field, packed.value};
    return true;
  }
  for (int i = 0; i < kRandomTriesMax; ++i) {
    const HashField* field = table().fields.Sample([&](uint64_t n) { return Below(random, n); });
    if (clock.Hides(*field)) continue;
    *pair = PairOf(*field);
    return true;
  }
  return false;
}

Hash* Hash::Copy() const {
  auto* copy = new Hash();
  if (!is_table()) {
    copy->Destroy<FieldPack>();
    copy->Emplace<FieldPack>(form(), *pack());
    return copy;
  }
  const uint64_t seed = table().fields.seed();
  copy->ConvertToTable(seed);
  FieldTable& to = copy->table().fields;
  to.Reserve(table().fields.size());
  for (uint32_t i = 0; i < table().fields.bucket_count(); ++i) {
    table().fields.VisitBucket(i, [&](FieldTable::Position at) {
      const HashField& field = *FieldTable::At(at);
      to.Insert(HashBytes(field.name(), seed),
                copy->table().NewField(field.name(), field.value(), field.expiry()),
                FieldTable::NoteAt(at));
    });
  }
  if (expiring() > 0) {
    copy->table().expiries = std::make_unique<Expiries>(*table().expiries);
    copy->table().expiries->buckets_at_begin = 0;
  }
  return copy;
}

size_t Hash::MemoryUsage() const {
  if (!is_table()) return pack()->MemoryUsage();
  return RoundToSizeClass(sizeof(Table)) + table().fields.MemoryUsage() + table().field_bytes +
         (table().expiries != nullptr ? sizeof(Expiries) : 0);
}

void Hash::CheckInvariants() const {
  if (!is_table()) {
    pack()->CheckInvariants();
    absl::flat_hash_set<std::string> seen;
    ForEach({}, [&](const Pair& pair) { CHECK(seen.emplace(pair.field).second); });
    return;
  }
  table().fields.CheckInvariants();
  uint64_t field_bytes = 0;
  uint64_t expiring = 0;
  for (uint32_t i = 0; i < table().fields.bucket_count(); ++i) {
    table().fields.VisitBucket(i, [&](FieldTable::Position at) {
      const HashField& field = *FieldTable::At(at);
      CHECK_EQ(field.expires(), FieldTable::NoteAt(at) != kNoExpiryNote);
      expiring += field.expires();
      field_bytes += field.MemoryUsage();
    });
  }
  CHECK_EQ(field_bytes, table().field_bytes);
  CHECK_EQ(expiring, this->expiring());
  CHECK_EQ(expiring == 0, table().expiries == nullptr);
}

}  // namespace slotmesh::node
