// The list: strings in an order.
//
// A small list is one allocation without spare room: PackedRows while its elements are integers and
// those take less room, else a listpack. A larger one is a ListChain. OBJECT ENCODING and files
// show a small list as a chain of one node would be shown.
//
// Engine thread only, apart from Free of an unreachable one. Cost: see list_chain.h. A change of a
// small list moves at most kSmallBytesMax. Views of elements are valid until the next change.
#ifndef SLOTMESH_NODE_TYPES_LIST_H_
#define SLOTMESH_NODE_TYPES_LIST_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "node/codec/rdb_reader.h"
#include "node/data/listpack.h"
#include "node/data/packed_rows.h"
#include "node/types/compact_object.h"
#include "node/types/list_chain.h"
#include "node/types/type_settings.h"
#include "node/types/value_loader.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

const ValueType& ListType();

class List : public CompactObject {
 public:
  static constexpr ValueKind kKind = ValueKind::kList;
  // Longest string that a list can hold.
  static constexpr size_t kElementMax = kListpackBytesMax - 64;
  // The limits of a small list. Above them, a chain's header adds less than a twentieth.
  static constexpr size_t kSmallBytesMax = 2048;
  static constexpr uint32_t kIntegersMax = 320;

  // This form needs no allocation while the list is empty.
  List() : CompactObject(kKind) { Emplace<Integers>(Form::kIntegers); }
  ~List() { Release(); }

  uint64_t size() const {
    if (form() == Form::kIntegers) return integers()->size();
    return form() == Form::kListpack ? listpack().count() : chain()->size();
  }
  bool empty() const { return size() == 0; }
  Encoding encoding() const { return is_small() ? Encoding::kListpack : chain()->encoding(); }
  uint32_t node_count() const { return is_small() ? !empty() : chain()->node_count(); }
  // Null if the list is small.
  const ListChain* chain() const { return is_small() ? nullptr : &Held<ListChain>(); }
  // The elements, which may lie in `scratch`. REQUIRES: the list is small.
  ListpackView AsListpack(std::optional<Listpack>& scratch) const;

  // Call before `elements` strings of together `bytes` are added. The list becomes a quicklist if
  // they would not fit into a listpack.
  void ExpectGrowth(size_t bytes, size_t elements, const TypeSettings& settings);
  // Call after a change that may have made the list smaller. A quicklist becomes a listpack again
  // when it has half the size that one may have.
  void SettleAfterShrinking(const TypeSettings& settings);

  // No item of any method may be longer than kElementMax, or be a view of this list.
  void Push(ListEnd end, const ListpackItem& item, const TypeSettings& settings);
  // ExpectGrowth, and then Push for each element. REQUIRES: there is one.
  void PushAll(ListEnd end, absl::Span<const std::string_view> elements,
               const TypeSettings& settings);
  // The first or last element. REQUIRES: !empty().
  ListpackValue Peek(ListEnd end) const;
  // Removes the first or last element. REQUIRES: !empty().
  void Drop(ListEnd end, const TypeSettings& settings);

  // False if there is no element with this index (from the end if negative). The value may lie in
  // `scratch`.
  bool At(int64_t index, std::string& scratch, ListpackValue* value) const;
  // Visits elements from `first` on, at most `count`, until `visit` returns false. REQUIRES: first
  // < size() or count == 0.
  template <typename Visit>
  void Walk(uint64_t first, uint64_t count, bool backwards, Visit visit) const;

  // Replaces the element. False if there is none.
  bool Set(int64_t index, const ListpackItem& item, const TypeSettings& settings);
  // Puts `item` before or behind the first element that equals `pivot`. False if there is none.
  bool Insert(const ListpackItem& pivot, bool before, const ListpackItem& item,
              const TypeSettings& settings);
  // Removes elements from index `first` on. REQUIRES: first + count <= size().
  void Erase(uint64_t first, uint64_t count, const TypeSettings& settings);
  // Removes up to `max` elements that equal `item`, beginning at one end. Returns how many.
  uint64_t Remove(const ListpackItem& item, uint64_t max, ListEnd from,
                  const TypeSettings& settings);

  // Appends the elements of a loaded node. REQUIRES: a valid listpack.
  void AppendNode(std::string_view listpack, const TypeSettings& settings);
  // Call after loading. The list becomes a listpack if it fits into one.
  void SettleAfterLoading(const TypeSettings& settings);

  // Bytes allocated. O(1).
  size_t MemoryUsage() const;
  List* Copy() const;
  // Defragmentation: moves some nodes from the index `*next` on. Returns true after the last.
  bool RelocateSome(uint64_t* next, MemoryMover& mover);
  void CheckInvariants() const;

 private:
  enum class Form : uint8_t { kIntegers, kListpack, kChain };
  using Integers = PackedRows<1>;

  Form form() const { return static_cast<Form>(form_number()); }
  bool is_small() const { return form() != Form::kChain; }
  Reading<Integers> integers() const { return Read<Integers>(); }
  ListpackView listpack() const { return *Read<Listpack>(); }
  ListChain& mutable_chain() { return Held<ListChain>(); }
  ListpackValue IntegerAt(uint64_t index) const {
    return {nullptr, 0, static_cast<int64_t>(integers()->At(static_cast<uint32_t>(index))[0])};
  }

  // A bound for the size of AsListpack(). REQUIRES: the list is small.
  size_t ListpackBytesMax() const;
  void Release();
  // Changes to a form that can take one more element, `item`, and returns that form.
  Form MakeRoomFor(const ListpackItem& item);
  void ConvertToListpack();
  void ConvertToChain();
  // These two replace the contents by `elements`, which may be part of them. The first does nothing
  // and returns false unless the form kIntegers is smaller. The second REQUIRES that `elements` has
  // at most kSmallBytesMax.
  bool AssignIntegers(const ListpackView& elements);
  void AssignSmall(const ListpackView& elements);
  // True if the list is empty or a listpack, and stays small with so many more bytes.
  bool ListpackHasRoom(size_t bytes) const;
  // REQUIRES: ListpackHasRoom() for these items, of which there is at least one.
  void PushToListpack(ListEnd end, std::span<const ListpackItem> items);
  void InsertInteger(uint64_t index, int64_t integer);
};

// The list that a body of one of its forms holds; the caller owns it.
absl::StatusOr<Object*> LoadList(RdbType form, RdbReader& reader, const TypeSettings& settings);
// See NewValueLoader. REQUIRES: a list's form, but for kListZiplist.
std::unique_ptr<ValueLoader> NewListLoader(RdbType form, const TypeSettings& settings);

template <typename Visit>
void List::Walk(uint64_t first, uint64_t count, bool backwards, Visit visit) const {
  if (form() == Form::kChain) return chain()->Walk(first, count, backwards, visit);
  if (form() == Form::kIntegers) {
    // Going backwards, the index wraps around behind the first element.
    for (uint64_t index = first; count > 0 && index < size() && visit(IntegerAt(index)); --count)
      index = backwards ? index - 1 : index + 1;
    return;
  }
  const ListpackView elements = listpack();
  for (ListpackPos at = elements.At(static_cast<int64_t>(first));
       count > 0 && at != nullptr && visit(ListpackView::Get(at)); --count) {
    at = backwards ? elements.Previous(at) : elements.Next(at);
  }
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_LIST_H_
