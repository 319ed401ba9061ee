#include "node/search/execution/cell.h"

#include <bit>
#include <charconv>
#include <cmath>

#include "slots/base/varint.h"

namespace slotmesh::node::search {
namespace {

void AppendOrderedNumber(std::string* out, double number) {
  const uint64_t bits = OrderedBits(std::isnan(number) ? NAN : number);  // All NaNs form one group.
  char bytes[sizeof(bits)];
  for (size_t i = 0; i < sizeof(bits); ++i) bytes[i] = static_cast<char>(bits >> (56 - 8 * i));
  out->append(bytes, sizeof(bytes));
}

double ReadOrderedNumber(const char* bytes) {
  uint64_t bits = 0;
  for (size_t i = 0; i < sizeof(bits); ++i) bits = bits << 8 | static_cast<uint8_t>(bytes[i]);
  return std::bit_cast<double>((bits & kSignBit) != 0 ? bits ^ kSignBit : ~bits);
}

// Two NULs end the text, and a 1 follows each NUL within it. A text then sorts before its
// extensions, whatever bytes follow it in the rank.
void AppendOrderedText(std::string* out, std::string_view text) {
  for (size_t at = text.find('\0'); at != std::string_view::npos; at = text.find('\0')) {
    out->append(text.substr(0, at + 1)).push_back(1);
    text.remove_prefix(at + 1);
  }
  out->append(text).append(2, '\0');
}

}  // namespace

std::optional<double> ToNumber(const Cell& cell) {
  if (cell.is_number()) return cell.number;
  return cell.type == Cell::Type::kText ? ParseDouble(cell.text) : std::nullopt;
}

std::optional<uint64_t> ToCount(const Cell& cell) {
  if (cell.is_number() && cell.number >= 0 && cell.number <= 0x1p53)
    return static_cast<uint64_t>(cell.number);
  return std::nullopt;
}

std::string_view ToText(const Cell& cell, NumberDigits& digits) {
  constexpr int kPrecision = 12;
  if (!cell.is_number()) return cell.text;
  const double number = cell.number;
  if (std::isnan(number)) return "nan";
  char* const out = digits.data();
  if (std::abs(number) < 0x1p63 && number == std::trunc(number)) {
    return {out, FormatInt64(static_cast<int64_t>(number), out)};
  }
  const char* const end =
      std::to_chars(out, out + digits.size(), number, std::chars_format::general, kPrecision).ptr;
  return {out, static_cast<size_t>(end - out)};
}

void AppendCell(std::string* out, const Cell& cell) {
  out->push_back(static_cast<char>(cell.type));
  if (cell.is_null()) return;
  if (cell.is_number()) return AppendOrderedNumber(out, cell.number);
  AppendVarint(out, cell.text.size());
  out->append(cell.text);
}

bool TakeCell(std::string_view* bytes, Cell* cell) {
  if (bytes->empty()) return false;
  const auto type = static_cast<Cell::Type>(bytes->front());
  bytes->remove_prefix(1);
  switch (type) {
    case Cell::Type::kNull:
    case Cell::Type::kJsonNull:
      *cell = {type};
      return true;
    case Cell::Type::kNumber:
      if (bytes->size() < sizeof(double)) return false;
      *cell = Cell::Number(ReadOrderedNumber(bytes->data()));
      bytes->remove_prefix(sizeof(double));
      return true;
    case Cell::Type::kText:
    case Cell::Type::kList:
      const std::optional<uint64_t> size = TakeVarint(bytes);
      if (!size || *size > bytes->size()) return false;
      *cell = {type, 0, bytes->substr(0, *size)};
      bytes->remove_prefix(*size);
      return true;
  }
  return false;
}

bool TakeRow(std::string_view* bytes, Row row) {
  for (Cell& cell : row) {
    if (!TakeCell(bytes, &cell)) return false;
  }
  return true;
}

void AppendRank(std::string* out, ConstRow row, absl::Span<const SortKey> keys) {
  for (const SortKey& key : keys) {
    const Cell& cell = row[key.column];
    // The type stays outside the inverted bytes, which keeps nulls last in a descending order.
    out->push_back(static_cast<char>(cell.type));
    const size_t start = out->size();
    if (cell.is_number()) {
      AppendOrderedNumber(out, cell.number);
    } else {
      AppendOrderedText(out, cell.text);
    }
    if (!key.descending) continue;
    for (char& byte : absl::MakeSpan(*out).subspan(start)) byte = static_cast<char>(~byte);
  }
  AppendOrderedText(out, row[kKeyColumn].text);
}

}  // namespace slotmesh::node::search
