#include "node/search/execution/text_functions.h"

#include <algorithm>
#include <bitset>
#include <cmath>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"

namespace slotmesh::node::search {
namespace {

// Overlapping occurrences count. The method is that of Knuth, Morris and Pratt.
size_t CountOccurrences(std::string_view text, std::string_view part) {
  if (part.empty()) return text.size() + 1;
  std::vector<uint32_t> borders(part.size() + 1);
  const auto extend = [&](uint32_t matched, char c) {
    while (matched > 0 && (matched == part.size() || part[matched] != c))
      matched = borders[matched];
    return part[matched] == c ? matched + 1 : 0;
  };
  for (size_t i = 1; i < part.size(); ++i) borders[i + 1] = extend(borders[i], part[i]);
  size_t count = 0;
  uint32_t matched = 0;
  for (const char c : text) {
    matched = extend(matched, c);
    if (matched == part.size()) ++count;
  }
  return count;
}

// Negative numbers count from the end.
Cell Substring(std::string_view text, const Cell& offset, const Cell& count) {
  const auto within = [&text](double number) {
    const auto size = static_cast<double>(text.size());
    return static_cast<size_t>(std::clamp(number < 0 ? number + size : number, 0.0, size));
  };
  const double start = ToNumber(offset).value_or(NAN);
  const double size = ToNumber(count).value_or(NAN);
  if (std::isnan(start) || std::isnan(size)) return {};
  text.remove_prefix(within(start));
  return Cell::Text(text.substr(0, within(size)));
}

std::string Formatted(std::string_view format, ConstRow values, FirstError& error) {
  std::string text;
  NumberDigits digits;
  for (size_t i = 0; i < format.size() && error.ok(); ++i) {
    if (format[i] != '%' || format.substr(++i, 1) == "%") {
      text += format[i];
    } else if (format.substr(i, 1) != "s") {
      error.Fail("Unknown format specifier passed");
    } else if (values.empty()) {
      error.Fail("Not enough arguments for format");
    } else {
      text += values[0].is_null() || values[0].is_list() ? "(null)" : ToText(values[0], digits);
      values.remove_prefix(1);
    }
  }
  return text;
}

class ByteSet {
 public:
  explicit ByteSet(std::string_view bytes) {
    for (const char byte : bytes) members_.set(static_cast<uint8_t>(byte));
  }
  bool operator()(char byte) const { return members_[static_cast<uint8_t>(byte)]; }

 private:
  std::bitset<256> members_;
};

std::string SplitToList(std::string_view text, ConstRow options, FirstError& error) {
  const ByteSet separates(options.empty() ? "," : options[0].text);
  const ByteSet is_padding(options.size() < 2 ? " " : options[1].text);
  std::string list;
  for (size_t count = 0; !text.empty() && error.ok();) {
    std::string_view piece =
        text.substr(0, std::find_if(text.begin(), text.end(), separates) - text.begin());
    text.remove_prefix(std::min(text.size(), piece.size() + 1));
    while (!piece.empty() && is_padding(piece.front())) piece.remove_prefix(1);
    while (!piece.empty() && is_padding(piece.back())) piece.remove_suffix(1);
    if (piece.empty()) continue;
    AppendCell(&list, Cell::Text(piece));
    error.CheckLimit(++count, kListElementsMax, "elements in a list");
  }
  return list;
}

}  // namespace

Cell CallTextFunction(Expression::Type type, ConstRow operands, Workspace& workspace) {
  using Type = Expression::Type;
  RowArena& arena = workspace.of_row;
  NumberDigits digits;
  if (operands[0].is_list()) return {};
  if (type == Type::kToText) return Cell::Text(arena.Copy(ToText(operands[0], digits)));
  if (operands[0].type != Cell::Type::kText) return {};
  const std::string_view text = operands[0].text;
  const ConstRow rest = operands.subspan(1);
  if (type == Type::kUpper) return Cell::Text(arena.Copy(absl::AsciiStrToUpper(ToAbsl(text))));
  if (type == Type::kLower) return Cell::Text(arena.Copy(absl::AsciiStrToLower(ToAbsl(text))));
  if (type == Type::kLength) return Cell::Count(text.size());
  if (type == Type::kSubstring) return Substring(text, rest[0], rest[1]);
  if (type == Type::kFormat) return Cell::Text(arena.Copy(Formatted(text, rest, workspace.error)));
  if (type == Type::kSplit) return Cell::List(arena.Copy(SplitToList(text, rest, workspace.error)));
  if (rest[0].is_null() || rest[0].is_list()) return {};
  const std::string_view part = ToText(rest[0], digits);
  if (type == Type::kStartsWith) return Cell::Count(text.starts_with(part) ? 1 : 0);
  return Cell::Count(CountOccurrences(text, part));
}

}  // namespace slotmesh::node::search
