// The values in a row, and their encoding. A cell borrows its text. Pure functions.
//
// An encoded cell starts with its type. A number follows in 8 bytes that sort as the numbers do. A
// text or list follows as a varint size and the bytes.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_CELL_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_CELL_H_

#include <array>
#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/types/span.h"
#include "node/resp/numbers.h"
#include "node/search/parser/request.h"

namespace slotmesh::node::search {

struct Cell {
  enum class Type : uint8_t {
    kNumber = 0,
    kText = 1,
    kList = 2,
    kNull = 3,
    kJsonNull = 4,  // Only for replies, which show it although they omit a missing field.
  };

  static Cell Number(double number) { return {Type::kNumber, number}; }
  static Cell Count(uint64_t count) { return Number(static_cast<double>(count)); }
  static Cell Text(std::string_view text) { return {Type::kText, 0, text}; }
  static Cell List(std::string_view encoded_cells) { return {Type::kList, 0, encoded_cells}; }

  bool is_null() const { return type >= Type::kNull; }
  bool is_number() const { return type == Type::kNumber; }
  bool is_list() const { return type == Type::kList; }

  Type type = Type::kNull;
  double number = 0;
  std::string_view text = "";
};

using Row = absl::Span<Cell>;
using ConstRow = absl::Span<const Cell>;

// A number, or a text that spells one.
std::optional<double> ToNumber(const Cell& cell);
// A number from 0 to 2^53, without its fraction.
std::optional<uint64_t> ToCount(const Cell& cell);
// As in RediSearch, a number with a fraction has 12 significant digits.
using NumberDigits = std::array<char, kDoubleTextMax>;
std::string_view ToText(const Cell& cell, NumberDigits& digits);

inline constexpr uint64_t kSignBit = uint64_t{1} << 63;
// Bits that compare as the numbers do. A negative number is inverted, because its bits grow with
// its magnitude. The addition turns -0 into 0.
inline uint64_t OrderedBits(double number) {
  const auto bits = std::bit_cast<uint64_t>(number + 0.0);
  return (bits & kSignBit) != 0 ? ~bits : bits | kSignBit;
}

void AppendCell(std::string* out, const Cell& cell);
// Removes a cell from the front. Returns false if the bytes start with none.
bool TakeCell(std::string_view* bytes, Cell* cell);
bool TakeRow(std::string_view* bytes, Row row);

// Visits the elements of a list, or else the cell itself.
template <typename Visit>
void ForEachElement(const Cell& cell, const Visit& visit) {
  if (!cell.is_list()) return visit(cell);
  Cell element;
  for (std::string_view rest = cell.text; TakeCell(&rest, &element);) visit(element);
}

// Appends the row's *rank*: bytes that compare as the rows do. Nulls are last in both directions,
// and the key breaks ties. The bytes of one row are never a prefix of another's.
void AppendRank(std::string* out, ConstRow row, absl::Span<const SortKey> keys);

// The estimated nanoseconds for reading or copying the row.
inline int64_t CostOf(ConstRow row) {
  size_t nanos = 200;
  for (const Cell& cell : row) nanos += 20 + cell.text.size();
  return static_cast<int64_t>(nanos);
}

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_CELL_H_
