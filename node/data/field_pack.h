// FieldPack: the fields and values of a small hash in one ElementPack, in order of insertion.
//
//   with its own names:   name | value | name | value ...
//   with shared names:    address of a NameList | value | value ...
//
// A pack shares its names from its first field on, as long as SharedNames has a list for them.
// After that it keeps its own names until it is loaded again. Each `shared` argument may be null.
// It must otherwise be the same for all changes of one pack.
//
// Thread-compatible, but see shared_names.h. A handle of one pointer. The arguments of a change
// must not point into the pack. Cost: count O(1); all else O(n).
#ifndef SLOTMESH_NODE_DATA_FIELD_PACK_H_
#define SLOTMESH_NODE_DATA_FIELD_PACK_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "node/data/element_pack.h"
#include "node/data/listpack.h"
#include "node/data/memory_mover.h"
#include "node/data/shared_names.h"

namespace slotmesh::node {

class FieldPack {
 public:
  struct Pair {
    std::string_view field;
    std::string_view value;
  };
  // Holds the texts of a pair's integers.
  struct Scratch {
    ListpackText field;
    ListpackText value;
  };

  FieldPack() = default;
  // REQUIRES: a valid listpack with an even number of elements. A repeated field stays repeated,
  // and such a pack does not share its names.
  FieldPack(const ListpackView& listpack, SharedNames* shared);
  FieldPack(const FieldPack& other);
  FieldPack& operator=(const FieldPack&) = delete;
  ~FieldPack();

  bool shares_names() const { return names() != nullptr; }
  uint32_t count() const { return shares_names() ? elements_.count() - 1 : elements_.count() / 2; }
  // The bytes of the values and of the pack's own names.
  size_t size_bytes() const { return elements_.size_bytes(); }

  bool Contains(std::string_view field) const;
  // False if the field is absent.
  bool Find(std::string_view field, ListpackText& scratch, std::string_view* value) const;
  // REQUIRES: index < count().
  Pair At(uint32_t index, Scratch& scratch) const;
  // Calls visit(Pair) for each pair, until it returns true. True if it was stopped.
  template <typename Visit>
  bool ForEachUntil(Visit&& visit) const {
    Scratch scratch;
    return WalkUntil([&](Position& name, Position& value) {
      const std::string_view field = ElementPack::Read(name, scratch.field);
      return visit(Pair{field, ElementPack::Read(value, scratch.value)});
    });
  }

  // True if one more pair with `bytes` of text keeps ToListpack() below kListpackBytesMax.
  bool CanGrow(size_t bytes) const {
    // It covers the longest NameList.
    constexpr size_t kMargin = 1 << 16;
    return size_bytes() + bytes + elements_.count() * kListpackOverheadMax + kMargin <
           kListpackBytesMax;
  }
  // Replaces the field's value or appends the pair. True if the field is new. REQUIRES: CanGrow.
  bool Put(std::string_view field, std::string_view value, SharedNames* shared);
  // False if the field is absent.
  bool Erase(std::string_view field, SharedNames* shared);

  // Fields and values alternate in the result.
  std::string ToListpack() const;

  // Bytes allocated, without shared names.
  size_t MemoryUsage() const { return elements_.MemoryUsage(); }
  // Defragmentation.
  void Relocate(MemoryMover& mover) { elements_.Relocate(mover); }
  void CheckInvariants() const;

 private:
  using Element = ElementPack::Element;
  using Position = ElementPack::Position;

  // Null if the pack has its own names.
  NameList* names() const {
    return static_cast<NameList*>(ElementPack::AddressAt(elements_.begin()));
  }
  // REQUIRES: shares_names().
  Position SharedValueAt(uint32_t index) const {
    return ElementPack::Skip(elements_.begin() + ElementPack::kAddressBytes, index);
  }
  // Calls step(name, value) for each pair, until it returns true. The step must advance first the
  // name and then the value, because they are one variable if the pack has its own names.
  template <typename Step>
  bool WalkUntil(Step&& step) const {
    const Position end = elements_.end();
    Position at = elements_.begin();
    if (const NameList* list = names(); list != nullptr) {
      Position name = list->names().begin();
      for (at += ElementPack::kAddressBytes; at != end;) {
        if (step(name, at)) return true;
      }
    }
    while (at != end) {
      if (step(at, at)) return true;
    }
    return false;
  }
  // Null if the field is absent.
  Position FindValue(const Element& field) const;
  // Appends the value of the last name of `longer`.
  void AppendShared(NameList& longer, const Element& value);
  void ChangeNames(NameList& other);
  // Gives the pack its own names, if it shares them.
  void Unshare();

  ElementPack elements_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_FIELD_PACK_H_
