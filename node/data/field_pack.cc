#include "node/data/field_pack.h"

#include <algorithm>
#include <cstring>

#include "slots/base/check.h"

namespace slotmesh::node {

FieldPack::FieldPack(const ListpackView& listpack, SharedNames* shared) {
  const ListpackPos first = listpack.bytes() + kListpackHeaderSize;
  const ListpackPos end = listpack.end();
  if (first == end) return;
  if (shared != nullptr) {
    ElementPack::Builder values(listpack.size_bytes());
    NameList* list = &shared->root();
    values.Add(Element(list));
    for (ListpackPos at = first; at != end && list != nullptr;) {
      const ListpackValue name = ListpackView::Get(at);
      list = name.is_integer() ? nullptr : shared->Extend(*list, {name.text, name.length});
      at = values.AddFromListpack(at + ListpackView::ElementSize(at));
    }
    if (list != nullptr) {
      list->Retain();
      elements_ = values.Finish();
      elements_.Replace(elements_.begin(), Element(list));
      return;
    }
  }
  ElementPack::Builder pairs(listpack.size_bytes());
  for (ListpackPos at = first; at != end;) at = pairs.AddFromListpack(at);
  elements_ = pairs.Finish();
}

FieldPack::FieldPack(const FieldPack& other) : elements_(other.elements_) {
  if (shares_names()) names()->Retain();
}

FieldPack::~FieldPack() {
  if (shares_names()) names()->Release();
}

FieldPack::Position FieldPack::FindValue(const Element& field) const {
  if (const NameList* list = names(); list != nullptr) {
    const ElementPack::Match name = list->names().Find(field);
    return name.at == nullptr ? nullptr : SharedValueAt(name.index);
  }
  const ElementPack::Match name = elements_.FindInPairs(field);
  return name.at == nullptr ? nullptr : name.at + field.size();
}

bool FieldPack::Contains(std::string_view field) const {
  const NameList* const list = names();
  const Element name(field);
  return (list != nullptr ? list->names().Find(name) : elements_.FindInPairs(name)).at != nullptr;
}

bool FieldPack::Find(std::string_view field, ListpackText& scratch, std::string_view* value) const {
  Position at = FindValue(Element(field));
  if (at == nullptr) return false;
  *value = ElementPack::Read(at, scratch);
  return true;
}

FieldPack::Pair FieldPack::At(uint32_t index, Scratch& scratch) const {
  const NameList* const list = names();
  Position at = list != nullptr ? ElementPack::Skip(list->names().begin(), index)
                                : ElementPack::Skip(elements_.begin(), 2 * index);
  const std::string_view field = ElementPack::Read(at, scratch.field);
  if (list != nullptr) at = SharedValueAt(index);
  return {field, ElementPack::Read(at, scratch.value)};
}

void FieldPack::ChangeNames(NameList& other) {
  other.Retain();
  names()->Release();
  elements_.Replace(elements_.begin(), Element(&other));
}

void FieldPack::AppendShared(NameList& longer, const Element& value) {
  if (shares_names()) {
    ChangeNames(longer);
    return elements_.Append(value);
  }
  longer.Retain();
  const Element added[] = {Element(&longer), value};
  elements_.Splice(elements_.end(), 0, added);
}

void FieldPack::Unshare() {
  NameList* const list = names();
  if (list == nullptr) return;
  ElementPack::Builder pairs(list->names().size_bytes() + size_bytes());
  WalkUntil([&](Position& name, Position& value) {
    name = pairs.AddFrom(name);
    value = pairs.AddFrom(value);
    return false;
  });
  elements_ = pairs.Finish();
  list->Release();
}

bool FieldPack::Put(std::string_view field, std::string_view value, SharedNames* shared) {
  const Element new_value(value);
  NameList* list = shared != nullptr ? names() : nullptr;
  if (shared != nullptr && elements_.count() == 0) list = &shared->root();
  // A child adds a name that its parent lacks, so a record needs no search for its next field.
  NameList* longer = list != nullptr ? list->RecentChild(field) : nullptr;
  if (longer == nullptr) {
    const Element name(field);
    if (const Position at = FindValue(name); at != nullptr) {
      elements_.Replace(at, new_value);
      return false;
    }
    if (list != nullptr) longer = shared->Extend(*list, field);
    if (longer == nullptr) {
      Unshare();
      const Element added[] = {name, new_value};
      elements_.Splice(elements_.end(), 0, added);
      return true;
    }
  }
  AppendShared(*longer, new_value);
  return true;
}

bool FieldPack::Erase(std::string_view field, SharedNames* shared) {
  const Element name(field);
  if (NameList* const list = names(); list != nullptr) {
    const ElementPack::Match match = list->names().Find(name);
    if (match.at == nullptr) return false;
    NameList* const shorter = shared != nullptr ? shared->Without(*list, match.index) : nullptr;
    if (shorter != nullptr) {
      ChangeNames(*shorter);
      elements_.Splice(SharedValueAt(match.index), 1, {});
      return true;
    }
    Unshare();
  }
  const Position at = elements_.FindInPairs(name).at;
  if (at != nullptr) elements_.Splice(at, 2, {});
  return at != nullptr;
}

std::string FieldPack::ToListpack() const {
  const size_t elements = size_t{2} * count();
  const size_t bytes = size_bytes() + (shares_names() ? names()->names().size_bytes() : 0);
  std::string listpack(kListpackEmptySize + bytes + elements * kListpackOverheadMax, '\0');
  auto* const first = reinterpret_cast<uint8_t*>(listpack.data());
  uint8_t* out = first + kListpackHeaderSize;
  WalkUntil([&](Position& name, Position& value) {
    out = ElementPack::CopyToListpack(name, out);
    out = ElementPack::CopyToListpack(value, out);
    return false;
  });
  *out++ = ListpackView::kEnd;
  const auto total = static_cast<uint32_t>(out - first);
  const auto counted = static_cast<uint16_t>(std::min<size_t>(elements, kListpackCountUnknown));
  std::memcpy(first, &total, sizeof(total));
  std::memcpy(first + sizeof(total), &counted, sizeof(counted));
  listpack.resize(total);
  return listpack;
}

void FieldPack::CheckInvariants() const {
  elements_.CheckInvariants();
  CHECK_EQ(elements_.count(), shares_names() ? 1 + names()->names().count() : 2 * count());
}

}  // namespace slotmesh::node
