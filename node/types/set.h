// Set: distinct byte strings in no order, in the smallest of three forms that holds them: an intset
// (integers alone), an ElementPack, which OBJECT ENCODING calls "listpack", or a LargeSet.
//
// A set goes from form to form as it grows, as set-max-intset-entries, set-max-listpack-entries and
// set-max-listpack-value say, and never back. A member that is the canonical text of an int64 is
// the same as that integer.
//
// Members are handed out as text; `scratch` holds it where a form keeps integers, so a text is
// valid until the next change or the next use of the same scratch. Thread-compatible; owns all it
// holds. Cost: O(1) for a table, O(n) for the small forms.
#ifndef SLOTMESH_NODE_TYPES_SET_H_
#define SLOTMESH_NODE_TYPES_SET_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <type_traits>

#include "absl/container/flat_hash_set.h"
#include "absl/random/bit_gen_ref.h"
#include "absl/random/uniform_int_distribution.h"
#include "absl/status/statusor.h"
#include "node/codec/rdb_reader.h"
#include "node/data/element_pack.h"
#include "node/data/intset.h"
#include "node/data/large_set.h"
#include "node/data/listpack.h"
#include "node/types/compact_object.h"
#include "node/types/type_settings.h"
#include "node/types/value_loader.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

const ValueType& SetType();

class Set : public CompactObject {
 public:
  static constexpr ValueKind kKind = ValueKind::kSet;
  enum class Form : uint8_t { kIntset, kListpack, kTable };

  // An empty set in the form that suits `expected` members like `first`.
  static Set* NewFor(std::string_view first, uint64_t expected, const TypeSettings& settings);
  // An empty set, not yet in the form for its members.
  explicit Set(Form form, const TypeSettings& settings);
  // What the bytes of an intset or listpack hold. REQUIRES: form is not kTable; the bytes are
  // valid.
  static Set* FromBytes(Form form, std::string_view valid_bytes, const TypeSettings& settings);
  // REQUIRES: the integers ascend strictly.
  static Set* FromIntegers(std::span<const int64_t> integers, const TypeSettings& settings);
  ~Set();

  Form form() const { return static_cast<Form>(form_number()); }
  // REQUIRES: form() is kIntset.
  Reading<Intset> intset() const { return Read<Intset>(); }
  uint64_t size() const;
  bool empty() const { return size() == 0; }
  bool Contains(std::string_view member) const {
    return form() == Form::kTable ? table().Contains(member) : SmallContains(member);
  }
  bool Contains(int64_t member) const;
  // See HashTable::Reserve.
  void Reserve(uint64_t members) {
    if (form() == Form::kTable) table().Reserve(members);
  }
  // False if it was there.
  bool Add(std::string_view member, const TypeSettings& settings);
  bool Add(int64_t member, const TypeSettings& settings);
  // See LargeSet::AddFirstIntegers. REQUIRES: form() is kTable.
  bool AddFirstIntegers(std::span<const PackedRows<1>::Row> members) {
    return table().AddFirstIntegers(members);
  }
  // False if it was not there.
  bool Remove(std::string_view member);
  // Integers alone become an intset, from whatever form, if their number allows that.
  void NarrowToIntset(const TypeSettings& settings);

  // Calls visit(std::string_view) for each member, until it returns true. Visits may not change the
  // set. True if it was stopped.
  template <typename Visit>
  bool ForEachUntil(Visit&& visit) const {
    return ForEachStoredUntil([&]<typename Member>(Member member) {
      if constexpr (std::is_same_v<Member, int64_t>) {
        ListpackText scratch;
        return visit(IntegerText(member, scratch));
      } else {
        return visit(member);
      }
    });
  }
  // The same, but it calls visit(int64_t) for a member of an intset or an IntegerTable.
  template <typename Visit>
  bool ForEachStoredUntil(Visit&& visit) const;
  template <typename Visit>
  void ForEach(Visit&& visit) const {
    ForEachUntil([&](std::string_view member) {
      visit(member);
      return false;
    });
  }
  // One step of a scan, as HashTable::Scan; the small forms come in one step.
  template <typename Visit>
  uint64_t Scan(uint64_t cursor, Visit&& visit) const;
  // True if the text that a visit gets for this member stays valid until the set changes.
  bool StoresText(std::string_view member) const {
    return form() == Form::kTable && !AsInteger(member).has_value();
  }
  // A member, each equally likely. REQUIRES: not empty.
  std::string_view Random(absl::BitGenRef random, ListpackText& scratch) const;
  // `count` different members, each choice equally likely, in no particular order. REQUIRES: count
  // <= size().
  template <typename Visit>
  void Sample(uint64_t count, absl::BitGenRef random, Visit&& visit) const;

  Set* Copy() const;
  // Bytes allocated. O(1).
  size_t MemoryUsage() const;
  void CheckInvariants() const;

 private:
  friend class SetValueType;

  Reading<ElementPack> pack() const { return Read<ElementPack>(); }
  LargeSet& table() const { return Held<LargeSet>(); }
  bool SmallContains(std::string_view member) const;
  bool AddToIntset(std::string_view member, const TypeSettings& settings);
  bool AddToPack(std::string_view member, const TypeSettings& settings);
  void ConvertToPack();
  void ConvertToTable(uint64_t seed);
  void Release();
};

// A set out of a body in one of the forms kSet, kSetIntset, kSetListpack. See LoadValue.
absl::StatusOr<Object*> LoadSet(RdbType form, RdbReader& reader, const TypeSettings& settings);
// See NewValueLoader; of the form kSet.
std::unique_ptr<ValueLoader> NewSetLoader(const TypeSettings& settings);

template <typename Visit>
bool Set::ForEachStoredUntil(Visit&& visit) const {
  ListpackText scratch;
  switch (form()) {
    case Form::kIntset:
      for (uint32_t i = 0, size = intset()->size(); i < size; ++i) {
        if (visit(intset()->At(i))) return true;
      }
      return false;
    case Form::kListpack:
      for (ElementPack::Position at = pack()->begin(), end = pack()->end(); at != end;) {
        if (visit(ElementPack::Read(at, scratch))) return true;
      }
      return false;
    case Form::kTable:
      break;
  }
  const LargeSet& members = table();
  bool stop = false;
  const auto step = [&](auto member) { stop = stop || visit(member); };
  for (uint64_t i = 0, end = members.bucket_count(); i < end && !stop; ++i)
    members.VisitBucket(i, step, step);
  return stop;
}

template <typename Visit>
uint64_t Set::Scan(uint64_t cursor, Visit&& visit) const {
  if (form() == Form::kTable) return table().Scan(cursor, visit);
  ForEach(visit);
  return 0;
}

template <typename Visit>
void Set::Sample(uint64_t count, absl::BitGenRef random, Visit&& visit) const {
  constexpr uint64_t kSparse = 3;  // Fewer than one in so many are drawn one by one.
  const auto below = [&](uint64_t n) {
    return absl::uniform_int_distribution<uint64_t>(0, n - 1)(random);
  };
  if (form() == Form::kListpack || count > size() / kSparse) {
    // Each member in turn is taken with the odds that are left for it.
    uint64_t left = size();
    ForEachUntil([&](std::string_view member) {
      if (count == left || below(left) < count) {
        visit(member);
        --count;
      }
      --left;
      return count == 0;
    });
    return;
  }
  if (form() == Form::kTable) return table().Sample(count, random, visit);
  absl::flat_hash_set<uint32_t> ranks(count);
  ListpackText scratch;
  while (ranks.size() < count) {
    const auto rank = static_cast<uint32_t>(below(intset()->size()));
    if (ranks.insert(rank).second) visit(IntegerText(intset()->At(rank), scratch));
  }
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_SET_H_
