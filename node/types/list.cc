#include "node/types/list.h"

#include <algorithm>
#include <utility>

#include "absl/container/fixed_array.h"
#include "absl/container/inlined_vector.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

// The most bytes that an integer takes in a listpack.
constexpr size_t kListpackIntegerBytesMax = 10;

// Absent if an element is no integer, or if the listpack takes less room.
std::optional<PackedRows<1>> AsPackedIntegers(const ListpackView& elements) {
  if (elements.count() < PackedRows<1>::kWorthwhileSize || elements.count() > List::kIntegersMax)
    return std::nullopt;
  absl::FixedArray<PackedRows<1>::Row, List::kIntegersMax> rows(elements.count());
  ListpackPos at = elements.First();
  for (PackedRows<1>::Row& row : rows) {
    const ListpackValue element = ListpackView::Get(at);
    if (!element.is_integer()) return std::nullopt;
    row = {static_cast<uint64_t>(element.integer)};
    at += ListpackView::ElementSize(at);
  }
  PackedRows<1> integers(rows);
  if (integers.size() * integers.row_bytes() > elements.size_bytes()) return std::nullopt;
  return integers;
}

}  // namespace

void List::Release() {
  switch (form()) {
    case Form::kIntegers:
      return Destroy<Integers>();
    case Form::kListpack:
      return Destroy<Listpack>();
    case Form::kChain:
      return delete chain();
  }
}

ListpackView List::AsListpack(std::optional<Listpack>& scratch) const {
  if (form() == Form::kListpack) return listpack();
  absl::FixedArray<int64_t, kIntegersMax> elements(size());
  for (size_t index = 0; index < elements.size(); ++index)
    elements[index] = IntegerAt(index).integer;
  return scratch.emplace(std::span<const int64_t>(elements));
}

void List::ConvertToListpack() {
  std::optional<Listpack> elements;
  AsListpack(elements);
  Release();
  Emplace<Listpack>(Form::kListpack, *std::move(elements));
}

void List::ConvertToChain() {
  std::optional<Listpack> scratch;
  auto* const chain = empty() ? new ListChain : new ListChain(AsListpack(scratch));
  Release();
  Hold(Form::kChain, chain);
}

bool List::AssignIntegers(const ListpackView& elements) {
  std::optional<Integers> integers = AsPackedIntegers(elements);
  if (!integers.has_value()) return false;
  Release();
  Emplace<Integers>(Form::kIntegers, *std::move(integers));
  return true;
}

void List::AssignSmall(const ListpackView& elements) {
  if (AssignIntegers(elements)) return;
  Listpack copy(elements.raw());
  Release();
  Emplace<Listpack>(Form::kListpack, std::move(copy));
}

List::Form List::MakeRoomFor(const ListpackItem& item) {
  if (form() == Form::kIntegers && (!item.is_integer() || size() == kIntegersMax))
    ConvertToListpack();
  if (form() == Form::kListpack && listpack().size_bytes() + item.EncodedSize() > kSmallBytesMax)
    ConvertToChain();
  return form();
}

void List::InsertInteger(uint64_t index, int64_t integer) {
  const size_t old_row_bytes = integers()->row_bytes();
  Write<Integers>()->Insert(static_cast<uint32_t>(index), {static_cast<uint64_t>(integer)});
  // All rows are as wide as the widest. Only a wider row or a narrow element favours a listpack.
  const size_t row_bytes = integers()->row_bytes();
  if (row_bytes == old_row_bytes && ListpackItem(integer).EncodedSize() >= row_bytes) return;
  size_t listpack_bytes = 0;
  for (uint64_t i = 0; i < size(); ++i) listpack_bytes += ListpackItem(IntegerAt(i)).EncodedSize();
  if (listpack_bytes < size() * row_bytes) ConvertToListpack();
}

size_t List::ListpackBytesMax() const {
  if (form() == Form::kListpack) return listpack().size_bytes();
  return kListpackEmptySize + size() * kListpackIntegerBytesMax;
}

void List::ExpectGrowth(size_t bytes, size_t elements, const TypeSettings& settings) {
  if (is_small()) {
    if (elements <= kIntegersMax &&
        ListChain::FitsOneNode(ListpackBytesMax() + bytes, size() + elements, settings)) {
      return;
    }
    ConvertToChain();
  }
  mutable_chain().ExpectGrowth(bytes, elements, settings);
}

void List::SettleAfterShrinking(const TypeSettings& settings) {
  if (is_small()) return;
  mutable_chain().SettleAfterShrinking(settings);
  // The distance to the limit keeps a queue from changing its form at each turn.
  const ListNode* const head = chain()->head();
  if (encoding() == Encoding::kListpack && head != nullptr && head->bytes() <= kSmallBytesMax / 4)
    AssignSmall(head->view());
}

bool List::ListpackHasRoom(size_t bytes) const {
  return (form() == Form::kListpack || (form() == Form::kIntegers && empty())) &&
         ListpackBytesMax() + bytes <= kSmallBytesMax;
}

void List::PushToListpack(ListEnd end, std::span<const ListpackItem> items) {
  const uint64_t old_size = size();
  if (form() == Form::kIntegers) {
    Emplace<Listpack>(Form::kListpack, items);
  } else {
    const ListpackView elements = listpack();
    Write<Listpack>()->Splice(
        end == ListEnd::kHead ? elements.bytes() + kListpackHeaderSize : elements.end(), 0, items);
  }
  if (old_size < Integers::kWorthwhileSize && items[0].is_integer()) AssignIntegers(listpack());
}

void List::Push(ListEnd end, const ListpackItem& item, const TypeSettings& settings) {
  if (is_small() && (ListpackHasRoom(item.EncodedSize()) || MakeRoomFor(item) == Form::kListpack))
    return PushToListpack(end, {&item, 1});
  if (form() == Form::kChain) return mutable_chain().Push(end, item, settings);
  InsertInteger(end == ListEnd::kHead ? 0 : size(), item.integer());
}

void List::PushAll(ListEnd end, absl::Span<const std::string_view> elements,
                   const TypeSettings& settings) {
  size_t bytes = 0;
  for (const std::string_view element : elements) bytes += element.size();
  ExpectGrowth(bytes, elements.size(), settings);
  // The elements go into a listpack together, which then moves only once.
  if (ListpackHasRoom(bytes + elements.size() * kListpackOverheadMax)) {
    absl::InlinedVector<ListpackItem, 16> items(elements.begin(), elements.end());
    if (end == ListEnd::kHead) std::ranges::reverse(items);
    return PushToListpack(end, items);
  }
  for (const std::string_view element : elements) Push(end, element, settings);
}

ListpackValue List::Peek(ListEnd end) const {
  if (form() == Form::kChain) return chain()->Peek(end);
  const bool at_head = end == ListEnd::kHead;
  if (form() == Form::kIntegers) return IntegerAt(at_head ? 0 : size() - 1);
  return ListpackView::Get(at_head ? listpack().First() : listpack().Last());
}

void List::Drop(ListEnd end, const TypeSettings& settings) {
  if (form() == Form::kChain) return mutable_chain().Drop(end, settings);
  const bool at_head = end == ListEnd::kHead;
  if (form() == Form::kIntegers) return Erase(at_head ? 0 : size() - 1, 1, settings);
  Write<Listpack>()->Erase(at_head ? listpack().First() : listpack().Last());
}

bool List::At(int64_t index, std::string& scratch, ListpackValue* value) const {
  if (form() == Form::kChain) return chain()->At(index, scratch, value);
  if (index < 0) index += static_cast<int64_t>(size());
  if (index < 0 || static_cast<uint64_t>(index) >= size()) return false;
  *value = form() == Form::kIntegers ? IntegerAt(index) : ListpackView::Get(listpack().At(index));
  return true;
}

bool List::Set(int64_t index, const ListpackItem& item, const TypeSettings& settings) {
  if (index < 0) index += static_cast<int64_t>(size());
  if (index < 0 || static_cast<uint64_t>(index) >= size()) return false;
  switch (MakeRoomFor(item)) {
    case Form::kIntegers:
      Erase(index, 1, settings);
      InsertInteger(index, item.integer());
      return true;
    case Form::kListpack:
      Write<Listpack>()->Replace(listpack().At(index), item);
      return true;
    case Form::kChain:
      break;
  }
  return mutable_chain().Set(index, item, settings);
}

bool List::Insert(const ListpackItem& pivot, bool before, const ListpackItem& item,
                  const TypeSettings& settings) {
  if (MakeRoomFor(item) == Form::kChain)
    return mutable_chain().Insert(pivot, before, item, settings);
  if (form() == Form::kIntegers) {
    const std::optional<uint32_t> index =
        pivot.is_integer() ? integers()->Find(pivot.integer()) : std::nullopt;
    if (index.has_value()) InsertInteger(before ? *index : *index + 1, item.integer());
    return index.has_value();
  }
  const ListpackPos at = listpack().Find(pivot);
  if (at == nullptr) return false;
  Write<Listpack>()->InsertBefore(before ? at : at + ListpackView::ElementSize(at), item);
  return true;
}

void List::Erase(uint64_t first, uint64_t count, const TypeSettings& settings) {
  if (form() == Form::kChain) return mutable_chain().Erase(first, count, settings);
  if (count == 0) return;
  CHECK_LE(first + count, size());
  if (form() == Form::kIntegers)
    return Write<Integers>()->Erase(static_cast<uint32_t>(first), static_cast<uint32_t>(count));
  Write<Listpack>()->Erase(listpack().At(static_cast<int64_t>(first)),
                           static_cast<uint32_t>(count));
}

uint64_t List::Remove(const ListpackItem& item, uint64_t max, ListEnd from,
                      const TypeSettings& settings) {
  if (form() == Form::kChain) return mutable_chain().Remove(item, max, from, settings);
  // The places of the matches: indexes of integers, or offsets in the listpack.
  absl::InlinedVector<uint32_t, 16> places;
  const bool is_limited = from == ListEnd::kHead;
  const auto wants_more = [&] { return !is_limited || places.size() < max; };
  if (form() == Form::kIntegers) {
    for (uint32_t index = 0; index < size() && wants_more(); ++index) {
      if (item.Matches(IntegerAt(index))) places.push_back(index);
    }
  } else {
    const ListpackView elements = listpack();
    for (ListpackPos at = elements.First(); wants_more() && (at = elements.Find(item, at));
         at = elements.Next(at)) {
      places.push_back(static_cast<uint32_t>(at - elements.bytes()));
    }
  }
  // A removal does not change the places before it.
  const uint64_t removed = std::min<uint64_t>(max, places.size());
  for (uint64_t i = 0; i < removed; ++i) {
    const uint32_t place = places[places.size() - 1 - i];
    if (form() == Form::kIntegers) {
      Write<Integers>()->Erase(place);
    } else {
      Write<Listpack>()->Erase(listpack().bytes() + place);
    }
  }
  return removed;
}

void List::AppendNode(std::string_view listpack, const TypeSettings& settings) {
  const ListpackView elements(reinterpret_cast<const uint8_t*>(listpack.data()));
  if (elements.empty()) return;
  if (empty() && listpack.size() <= kSmallBytesMax &&
      ListChain::FitsOneNode(listpack.size(), elements.count(), settings)) {
    return AssignSmall(elements);
  }
  if (is_small()) ConvertToChain();
  mutable_chain().AppendNode(listpack, settings);
}

void List::SettleAfterLoading(const TypeSettings& settings) {
  if (!is_small()) mutable_chain().SettleAfterLoading(settings);
}

size_t List::MemoryUsage() const {
  if (form() == Form::kIntegers) return integers()->MemoryUsage();
  return is_small() ? Read<Listpack>()->MemoryUsage() : chain()->MemoryUsage();
}

List* List::Copy() const {
  auto* const copy = new List;
  copy->Release();
  switch (form()) {
    case Form::kIntegers:
      copy->Emplace<Integers>(form(), *integers());
      break;
    case Form::kListpack:
      copy->Emplace<Listpack>(form(), listpack().raw());
      break;
    case Form::kChain:
      copy->Hold(form(), chain()->Copy());
      break;
  }
  return copy;
}

bool List::RelocateSome(uint64_t* next, MemoryMover& mover) {
  switch (form()) {
    case Form::kIntegers:
      Write<Integers>()->Relocate(mover);
      return true;
    case Form::kListpack:
      Write<Listpack>()->Relocate(mover);
      return true;
    case Form::kChain:
      break;
  }
  Hold(Form::kChain, mutable_chain().Relocate(mover));
  return mutable_chain().RelocateSome(next, mover);
}

void List::CheckInvariants() const {
  if (form() == Form::kChain) chain()->CheckInvariants();
  if (form() == Form::kListpack) listpack().CheckInvariants();
  if (form() == Form::kIntegers) CHECK_LE(size(), kIntegersMax);
}

}  // namespace slotmesh::node
