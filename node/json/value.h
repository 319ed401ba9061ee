// A JSON value that owns its memory: one cell (encoding.h), and what that points to.
//
// Thread-compatible. Movable, and null after a move.
#ifndef SLOTMESH_NODE_JSON_VALUE_H_
#define SLOTMESH_NODE_JSON_VALUE_H_

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string_view>

#include "node/json/branch.h"
#include "node/json/encoding.h"
#include "node/json/view.h"

namespace slotmesh::node::json {

class Value {
 public:
  Value() = default;  // Null.
  Value(Value&& other) noexcept { TakeFrom(other); }
  Value& operator=(Value&& other) noexcept {
    Free();
    TakeFrom(other);
    return *this;
  }
  ~Value() { Free(); }

  static Value OfBoolean(bool value) { return {value ? Tag::kTrue : Tag::kFalse, char{}}; }
  // REQUIRES: an int64 or a uint64.
  static Value OfInteger(Integer value);
  // REQUIRES: a finite number.
  static Value OfDouble(double value);
  // The double digits / 10^scale. REQUIRES: a scale from 0 to kDecimalScaleMax.
  static Value OfDecimal(int32_t digits, int scale) { return {DecimalTag(scale), digits}; }
  static Value OfString(std::string_view text, std::string_view suffix = {});
  static Value OfBranch(std::unique_ptr<Branch> branch) { return {Tag::kBranch, branch.release()}; }
  static Value EmptyContainer(bool is_object) {
    return {is_object ? Tag::kObject : Tag::kArray, ContainerHead{kHeadBytes, 0}};
  }
  static Value CopyOf(View value);
  // Copies an encoded value, and owns what it points to.
  static Value Adopt(const char* encoded);

  View view() const { return View(cell_); }
  // The allocated bytes, in constant time.
  size_t bytes() const;

  size_t cell_size() const { return EncodedSize(cell_); }
  // Writes cell_size() bytes. The caller then owns what they point to.
  void ReleaseTo(char* cell) {
    CopyCell(cell_, cell_size(), cell);
    Forget();
  }

  // Turns a packed container into a branch. Its children keep their positions.
  Branch& Unpack();
  // See Branch::Relocate.
  bool Relocate(Branch::Relocation step) { return Branch::Relocate(cell_, 0, step); }

 private:
  template <typename T>
  Value(Tag tag, T payload) {
    Encode(tag, payload, cell_);
  }

  void Forget() { cell_[0] = static_cast<char>(Tag::kNull); }
  void TakeFrom(Value& other) {
    Encode(TagOf(other.cell_), PayloadOf<uint64_t>(other.cell_), cell_);
    other.Forget();
  }
  void Free() {
    if (TagOf(cell_) == Tag::kBlock || TagOf(cell_) == Tag::kBranch) FreeAllocation();
  }
  [[gnu::noinline]] void FreeAllocation();

  char cell_[kCellBytesMax] = {static_cast<char>(Tag::kNull)};
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_VALUE_H_
