#include "node/types/set.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "node/codec/rdb_writer.h"
#include "node/data/listpack_repeats.h"
#include "node/resp/numbers.h"
#include "slots/base/check.h"

namespace slotmesh::node {

class SetValueType final : public CompactTypeFor<Set> {
 public:
  Encoding EncodingOf(const Object& object) const override {
    if (Of(object).form() == Set::Form::kIntset) return Encoding::kIntset;
    return Of(object).form() == Set::Form::kListpack ? Encoding::kListpack : Encoding::kHashtable;
  }
  size_t FreeEffort(const Object& object) const override {
    return Of(object).form() == Set::Form::kTable ? Of(object).table().Allocations() : 1;
  }
  // Listpacks of sets have a form of their own only from version 11 on; older readers know this
  // one.
  RdbType RdbTypeOf(const Object& object) const override {
    return Of(object).form() == Set::Form::kIntset ? RdbType::kSetIntset : RdbType::kSet;
  }
  bool SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                     RdbWriter& writer) const override {
    const Set& set = Of(object);
    if (set.form() == Set::Form::kIntset) {
      writer.String(set.intset()->raw());
      return true;
    }
    const size_t begin = writer.size();
    const auto write_text = [&](std::string_view member) { writer.String(member); };
    if (!std::exchange(place->begun, true)) writer.Length(set.size());
    if (set.form() == Set::Form::kListpack) {
      set.ForEach(write_text);
      return true;
    }
    const LargeSet& members = set.table();
    while (place->next < members.bucket_count() && writer.size() - begin < bytes) {
      members.VisitBucket(
          place->next++, [&](int64_t member) { writer.IntegerString(member); }, write_text);
    }
    return place->next == members.bucket_count();
  }
  Object* Relocate(Object* object, MemoryMover& mover, RelocationPlace* place,
                   const KeyPlace&) const override {
    auto& set = static_cast<Set&>(*object);
    place->done = true;
    switch (set.form()) {
      case Set::Form::kIntset:
        set.Write<Intset>()->Relocate(mover);
        break;
      case Set::Form::kListpack:
        set.Write<ElementPack>()->Relocate(mover);
        break;
      case Set::Form::kTable:
        set.Hold(Set::Form::kTable, set.table().Relocate(mover));
        place->done = set.table().RelocateSome(&place->next, &place->further, mover);
        break;
    }
    return object;
  }
  void Digest(const Object& object, DigestSink& sink) const override {
    Of(object).ForEach([&](std::string_view member) { sink.Unordered({member}); });
  }
  bool VisitElements(const Object& object,
                     absl::FunctionRef<void(std::string_view)> visit) const override {
    Of(object).ForEach(visit);
    return true;
  }
};

namespace {

// Larger intsets are not made, whatever the settings say.
constexpr uint64_t kIntsetEntriesMax = uint64_t{1} << 30;

const SetValueType kSetType;

uint64_t IntsetMax(const TypeSettings& settings) {
  return std::min(settings.set_max_intset_entries, kIntsetEntriesMax);
}

}  // namespace

const ValueType& SetType() { return kSetType; }

Set::Set(Form form, const TypeSettings& settings) : CompactObject(kKind) {
  switch (form) {
    case Form::kIntset:
      Emplace<Intset>(form);
      break;
    case Form::kListpack:
      Emplace<ElementPack>(form);
      break;
    case Form::kTable:
      Hold(form, new LargeSet(settings.hash_seed));
      break;
  }
}

Set::~Set() { Release(); }

Set* Set::NewFor(std::string_view first, uint64_t expected, const TypeSettings& settings) {
  Form form = Form::kTable;
  if (expected <= IntsetMax(settings) && ParseInt64(first)) {
    form = Form::kIntset;
  } else if (expected <= settings.set_max_listpack_entries) {
    form = Form::kListpack;
  }
  return new Set(form, settings);
}

Set* Set::FromIntegers(std::span<const int64_t> integers, const TypeSettings& settings) {
  if (integers.size() <= IntsetMax(settings)) {
    auto* set = new Set(Form::kIntset, settings);
    *set->Write<Intset>() = Intset::Of(integers);
    return set;
  }
  auto* set = new Set(Form::kTable, settings);
  for (const int64_t integer : integers) set->table().Add(integer);
  return set;
}

void Set::Release() {
  switch (form()) {
    case Form::kIntset:
      Destroy<Intset>();
      break;
    case Form::kListpack:
      Destroy<ElementPack>();
      break;
    case Form::kTable:
      delete &table();
      break;
  }
}

uint64_t Set::size() const {
  switch (form()) {
    case Form::kIntset:
      return intset()->size();
    case Form::kListpack:
      return pack()->count();
    case Form::kTable:
      break;
  }
  return table().size();
}

bool Set::SmallContains(std::string_view member) const {
  if (form() == Form::kListpack) return pack()->Find(ElementPack::Element(member)).at != nullptr;
  const std::optional<int64_t> value = ParseInt64(member);
  return value && intset()->Contains(*value);
}

bool Set::Contains(int64_t member) const {
  if (form() == Form::kTable) return table().Contains(member);
  if (form() == Form::kIntset) return intset()->Contains(member);
  return pack()->Find(ElementPack::Element(member)).at != nullptr;
}

// --- Adding ---

bool Set::Add(std::string_view member, const TypeSettings& settings) {
  switch (form()) {
    case Form::kIntset:
      return AddToIntset(member, settings);
    case Form::kListpack:
      return AddToPack(member, settings);
    case Form::kTable:
      break;
  }
  return table().Add(member);
}

bool Set::Add(int64_t member, const TypeSettings& settings) {
  if (form() == Form::kListpack) {
    ListpackText scratch;
    return AddToPack(IntegerText(member, scratch), settings);
  }
  if (form() == Form::kIntset) {
    if (intset()->size() < IntsetMax(settings)) return Write<Intset>()->Add(member);
    if (intset()->Contains(member)) return false;
    ConvertToTable(settings.hash_seed);
  }
  return table().Add(member);
}

bool Set::AddToIntset(std::string_view member, const TypeSettings& settings) {
  if (const std::optional<int64_t> value = ParseInt64(member)) return Add(*value, settings);
  // The longest text of an integer is at one of the ends.
  size_t longest = 0;
  if (intset()->size() > 0) {
    char text[kInt64TextMax];
    longest = std::max(FormatInt64(intset()->Min(), text), FormatInt64(intset()->Max(), text));
  }
  const uint64_t value_max = settings.set_max_listpack_value;
  if (intset()->size() < settings.set_max_listpack_entries && member.size() <= value_max &&
      longest <= value_max) {
    ConvertToPack();
    Write<ElementPack>()->Append(ElementPack::Element(member));
    return true;
  }
  ConvertToTable(settings.hash_seed);
  return table().Add(member);
}

bool Set::AddToPack(std::string_view member, const TypeSettings& settings) {
  const ElementPack::Element element(member);
  if (pack()->Find(element).at != nullptr) return false;
  if (pack()->count() < settings.set_max_listpack_entries &&
      member.size() <= settings.set_max_listpack_value &&
      pack()->size_bytes() + member.size() < kListpackBytesMax) {
    Write<ElementPack>()->Append(element);
    return true;
  }
  ConvertToTable(settings.hash_seed);
  return table().Add(member);
}

bool Set::Remove(std::string_view member) {
  switch (form()) {
    case Form::kIntset: {
      const std::optional<int64_t> value = ParseInt64(member);
      return value && Write<Intset>()->Remove(*value);
    }
    case Form::kListpack: {
      const ElementPack::Position at = pack()->Find(ElementPack::Element(member)).at;
      if (at != nullptr) Write<ElementPack>()->Splice(at, 1, {});
      return at != nullptr;
    }
    case Form::kTable:
      break;
  }
  return table().Remove(member);
}

// --- Changing the form ---

void Set::ConvertToPack() {
  ElementPack::Builder members(size() * kListpackOverheadMax);
  ForEach([&](std::string_view member) { members.Add(ElementPack::Element(member)); });
  Release();
  Emplace<ElementPack>(Form::kListpack, members.Finish());
}

void Set::ConvertToTable(uint64_t seed) {
  auto* table = new LargeSet(seed);
  table->Reserve(size());
  // A payload that was not checked in depth may hold a member twice.
  ForEachStoredUntil([&](auto member) {
    table->Add(member);
    return false;
  });
  Release();
  Hold(Form::kTable, table);
}

void Set::NarrowToIntset(const TypeSettings& settings) {
  if (form() == Form::kIntset || size() > IntsetMax(settings)) return;
  Intset intset;
  const bool has_others = ForEachUntil([&](std::string_view member) {
    const std::optional<int64_t> value = ParseInt64(member);
    if (value) intset.Add(*value);
    return !value;
  });
  if (has_others) return;
  Release();
  Emplace<Intset>(Form::kIntset, std::move(intset));
}

// --- The whole ---

std::string_view Set::Random(absl::BitGenRef random, ListpackText& scratch) const {
  if (form() == Form::kTable) return table().Random(random).Text(scratch);
  const auto index =
      static_cast<uint32_t>(absl::uniform_int_distribution<uint64_t>(0, size() - 1)(random));
  if (form() == Form::kIntset) return IntegerText(intset()->At(index), scratch);
  ElementPack::Position at = ElementPack::Skip(pack()->begin(), index);
  return ElementPack::Read(at, scratch);
}

Set* Set::Copy() const {
  auto* copy = new Set(Form::kIntset, {});
  copy->Release();
  switch (form()) {
    case Form::kIntset:
      copy->Emplace<Intset>(form(), intset()->raw());
      break;
    case Form::kListpack:
      copy->Emplace<ElementPack>(form(), *pack());
      break;
    case Form::kTable:
      copy->Hold(form(), new LargeSet(table()));
      break;
  }
  return copy;
}

size_t Set::MemoryUsage() const {
  switch (form()) {
    case Form::kIntset:
      return intset()->MemoryUsage();
    case Form::kListpack:
      return pack()->MemoryUsage();
    case Form::kTable:
      break;
  }
  return table().MemoryUsage();
}

void Set::CheckInvariants() const {
  switch (form()) {
    case Form::kIntset:
      return intset()->CheckInvariants();
    case Form::kListpack: {
      pack()->CheckInvariants();
      absl::flat_hash_set<std::string> seen;
      ForEach([&](std::string_view member) { CHECK(seen.emplace(member).second); });
      return;
    }
    case Form::kTable:
      return table().CheckInvariants();
  }
}

// --- Loading ---

namespace {

constexpr const char* kMemberTwice = "a member that a set has twice";
constexpr const char* kNoMembers = "a set without members";

absl::Status MalformedSet(RdbReader& reader, const char* what) {
  reader.Fail(what);
  return reader.status();
}

absl::Status EmptySet(RdbReader& reader) {
  reader.FailEmpty(kNoMembers);
  return reader.status();
}

// A number of members, then member by member.
class MembersLoader final : public ValueLoader {
 public:
  explicit MembersLoader(const TypeSettings& settings) : settings_(settings) {}

  bool Add(RdbReader& part) override {
    if (!std::exchange(begun_, true)) {
      if (!part.Length(&left_)) return false;
      if (left_ == 0) return part.FailEmpty(kNoMembers);
    }
    // The integers at the start of a large set are added together, which is faster.
    std::vector<PackedRows<1>::Row> first_integers;
    bool is_collecting = false;
    const auto add_collected = [&] {
      return !std::exchange(is_collecting, false) || first_integers.empty() ||
             set_->AddFirstIntegers(first_integers) || part.Fail(kMemberTwice);
    };
    std::string_view member;
    for (; left_ > 0 && !part.at_end(); --left_) {
      if (!part.String(&member, &scratch_)) return false;
      if (set_ == nullptr) {
        set_.reset(Set::NewFor(member, left_, settings_));
        set_->Reserve(left_);
        is_collecting = set_->form() == Set::Form::kTable;
      }
      const std::optional<int64_t> integer = is_collecting ? AsInteger(member) : std::nullopt;
      if (integer.has_value() && first_integers.size() < PackedRows<1>::kSizeMax) {
        first_integers.push_back({static_cast<uint64_t>(*integer)});
        continue;
      }
      if (!add_collected()) return false;
      if (!set_->Add(member, settings_)) return part.Fail(kMemberTwice);
    }
    return add_collected();
  }
  bool complete() const override { return begun_ && left_ == 0; }
  Object* Release() override { return set_.release(); }

 private:
  const TypeSettings& settings_;
  std::unique_ptr<Set> set_;
  uint64_t left_ = 0;
  bool begun_ = false;
  std::string scratch_;
};

// Returns true if adding the members one by one would give a pack, too.
bool IsFinalListpack(const ListpackView& members, const TypeSettings& settings) {
  if (members.count() > settings.set_max_listpack_entries) return false;
  for (ListpackPos at = members.First(); at != nullptr; at = members.Next(at)) {
    const ListpackValue member = ListpackView::Get(at);
    if (member.is_integer() || member.length > settings.set_max_listpack_value) return false;
    if (AsInteger({member.text, member.length})) return false;
  }
  return true;
}

// The members of a compact form that has been checked, in the form that the settings want.
absl::StatusOr<Object*> RefillSet(std::unique_ptr<Set> set, RdbReader& reader,
                                  const TypeSettings& settings) {
  std::unique_ptr<Set> filled;
  bool twice = false;
  set->ForEach([&](std::string_view member) {
    if (filled == nullptr) filled.reset(Set::NewFor(member, set->size(), settings));
    twice |= !filled->Add(member, settings);
  });
  if (twice) return MalformedSet(reader, kMemberTwice);
  return filled.release();
}

}  // namespace

std::unique_ptr<ValueLoader> NewSetLoader(const TypeSettings& settings) {
  return std::make_unique<MembersLoader>(settings);
}

absl::StatusOr<Object*> LoadSet(RdbType form, RdbReader& reader, const TypeSettings& settings) {
  if (form == RdbType::kSet) {
    MembersLoader loader(settings);
    return LoadWhole(loader, reader);
  }
  std::string scratch;
  std::string_view bytes;
  if (!reader.String(&bytes, &scratch)) return reader.status();
  if (form == RdbType::kSetIntset) {
    if (!Intset::Valid(bytes, settings.sanitize)) return MalformedSet(reader, "not an intset");
    std::unique_ptr<Set> set(Set::FromBytes(Set::Form::kIntset, bytes, settings));
    if (set->size() <= IntsetMax(settings)) return set.release();
    return RefillSet(std::move(set), reader, settings);
  }
  if (!ListpackView::Valid(bytes, /*deep=*/true)) return MalformedSet(reader, "not a listpack");
  std::unique_ptr<Set> set(Set::FromBytes(Set::Form::kListpack, bytes, settings));
  if (set->empty()) return EmptySet(reader);
  const ListpackView members(reinterpret_cast<const uint8_t*>(bytes.data()));
  if (!IsFinalListpack(members, settings)) return RefillSet(std::move(set), reader, settings);
  if (HasRepeatedText(members, /*stride=*/1, settings.hash_seed))
    return MalformedSet(reader, kMemberTwice);
  return set.release();
}

Set* Set::FromBytes(Form form, std::string_view valid_bytes, const TypeSettings& settings) {
  auto* set = new Set(form, settings);
  if (form == Form::kIntset) {
    *set->Write<Intset>() = Intset(valid_bytes);
    return set;
  }
  const ListpackView listpack(reinterpret_cast<const uint8_t*>(valid_bytes.data()));
  ElementPack::Builder members(valid_bytes.size());
  for (ListpackPos at = listpack.bytes() + kListpackHeaderSize; at != listpack.end();)
    at = members.AddFromListpack(at);
  *set->Write<ElementPack>() = members.Finish();
  return set;
}

}  // namespace slotmesh::node
