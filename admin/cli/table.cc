#include "admin/cli/table.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "slots/base/check.h"
#include "slots/base/plain_text.h"

namespace slotmesh::admin {
namespace {

// The columns that a terminal gives to the UTF-8 character at `offset`. East Asian characters and
// emoji take two. Advances `offset`.
size_t ColumnsAt(const std::string& text, size_t* offset) {
  constexpr std::pair<std::string_view, std::string_view> kWide[] = {
      {"\u1100", "\u115f"},        {"\u2e80", "\ua4cf"}, {"\uac00", "\ud7a3"},
      {"\uf900", "\ufaff"},        {"\uff01", "\uff60"}, {"\U0001f300", "\U0001faff"},
      {"\U00020000", "\U0003fffd"}};
  const std::string_view rest = std::string_view(text).substr(*offset);
  const std::string_view character = rest.substr(0, std::max<size_t>(1, CharacterLength(rest)));
  *offset += character.size();
  const auto holds = [&](const auto& range) {
    return range.first <= character && character <= range.second;
  };
  return character.size() > 2 && std::ranges::any_of(kWide, holds) ? 2 : 1;
}

size_t Width(const std::string& text) {
  size_t width = 0;
  for (size_t offset = 0; offset < text.size();) width += ColumnsAt(text, &offset);
  return width;
}

// A flexible column keeps the first width as long as a dispensable one is left, and always the
// second.
constexpr size_t kComfortableWidth = 24;
constexpr size_t kNarrowestWidth = 9;
constexpr size_t kColumnGap = 2;

// The bytes of the longest beginning that fits `columns`.
size_t OffsetOf(const std::string& text, size_t columns) {
  size_t offset = 0;
  for (size_t next = 0, used = 0; next < text.size(); offset = next) {
    if ((used += ColumnsAt(text, &next)) > columns) break;
  }
  return offset;
}

std::string CutToWidth(const std::string& text, size_t width) {
  if (Width(text) <= width) return text;
  const std::string tail = text.substr(OffsetOf(text, Width(text) - (width - 3) / 3));
  return text.substr(0, OffsetOf(text, width - 3 - Width(tail))) + "..." + tail;
}

void AppendWrapped(std::string line, size_t width, std::string* text) {
  const size_t gap = line.rfind("  ", width / 2);
  const size_t indent = gap == std::string::npos ? 0 : Width(line.substr(0, gap + 2));
  while (Width(line) > width) {
    const size_t blank = line.rfind(' ', OffsetOf(line, width));
    const bool has_blank = blank != std::string::npos && blank > OffsetOf(line, indent);
    const size_t end = has_blank ? blank : OffsetOf(line, width);
    *text += line.substr(0, end) + "\n";
    line = std::string(indent, ' ') + line.substr(has_blank ? end + 1 : end);
  }
  *text += line;
}

}  // namespace

Table::Table(std::vector<std::string> titles) : titles_(std::move(titles)) {
  for (std::string& title : titles_) {
    right_.push_back(title.starts_with('>'));
    if (right_.back()) title.erase(0, 1);
    flexible_.push_back(title.ends_with('~'));
    if (flexible_.back()) title.pop_back();
  }
}

void Table::Add(std::vector<std::string> row) {
  CHECK_EQ(row.size(), titles_.size());
  for (std::string& cell : row) cell = PrintableText(cell);
  rows_.push_back(std::move(row));
}

std::vector<size_t> Table::FitColumns(size_t width,
                                      const std::vector<std::string>& dispensable) const {
  std::vector<size_t> widths;
  for (const std::string& title : titles_) widths.push_back(Width(title));
  for (const auto& row : rows_) {
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], Width(row[i]));
  }
  const auto fits = [&](size_t flexible_max) {
    size_t sum = 0;
    for (size_t i = 0; i < widths.size(); ++i) {
      if (widths[i] > 0)
        sum += (flexible_[i] ? std::min(widths[i], flexible_max) : widths[i]) + kColumnGap;
    }
    return width == 0 || sum <= width + kColumnGap;
  };
  for (const std::string& title : dispensable) {
    const auto column = std::ranges::find(titles_, title);
    if (column != titles_.end() && !fits(kComfortableWidth)) widths[column - titles_.begin()] = 0;
  }
  size_t flexible_max = width == 0 ? SIZE_MAX : std::max(width, kNarrowestWidth);
  while (flexible_max > kNarrowestWidth && !fits(flexible_max)) --flexible_max;
  for (size_t i = 0; i < widths.size(); ++i) {
    if (flexible_[i]) widths[i] = std::min(widths[i], flexible_max);
  }
  return widths;
}

std::string Table::Render(size_t width, const std::vector<std::string>& dispensable) const {
  const std::vector<size_t> widths = FitColumns(width, dispensable);
  std::string text;
  const auto add = [&](const std::vector<std::string>& row) {
    std::string line;
    for (size_t i = 0; i < row.size(); ++i) {
      if (widths[i] == 0) continue;
      const std::string cell = CutToWidth(row[i], widths[i]);
      const std::string blanks(widths[i] - Width(cell), ' ');
      line += (right_[i] ? blanks + cell : cell + blanks) + std::string(kColumnGap, ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    text += line + "\n";
  };
  add(titles_);
  for (const auto& row : rows_) add(row);
  return text;
}

std::string Wrapped(const std::string& text, size_t width) {
  constexpr size_t kWidthMin = 20;
  if (width < kWidthMin) return text;
  std::string wrapped;
  for (size_t begin = 0; begin < text.size();) {
    const size_t end = std::min(text.find('\n', begin), text.size());
    AppendWrapped(text.substr(begin, end - begin), width, &wrapped);
    if (end < text.size()) wrapped += '\n';
    begin = end + 1;
  }
  return wrapped;
}

std::string HumanMicros(uint64_t micros) {
  if (micros == 0) return "<1 µs";
  if (micros < 1000) return absl::StrFormat("%d µs", micros);
  const double millis = static_cast<double>(micros) / 1000;
  if (millis >= 999.5) return absl::StrFormat("%.1f s", millis / 1000);
  return absl::StrFormat("%.*f ms", millis < 9.95 ? 1 : 0, millis);
}

std::string HumanPercent(double part, double whole) {
  if (whole <= 0) return "-";
  const double percent = 100 * part / whole;
  return absl::StrFormat("%.*f%%", percent < 9.95 ? 1 : 0, percent);
}

std::string HumanCount(double count) {
  if (count < 999.5) return absl::StrFormat("%.0f", count);
  if (count < 999'950) return absl::StrFormat("%.1fk", count / 1000);
  return absl::StrFormat("%.1fM", count / 1e6);
}

std::string HumanTime(absl::Duration time) {
  const int64_t seconds = std::max<int64_t>(0, absl::ToInt64Seconds(time));
  if (seconds < 3600) return absl::StrFormat("%d:%02d", seconds / 60, seconds % 60);
  return absl::StrFormat("%d:%02d:%02d", seconds / 3600, seconds / 60 % 60, seconds % 60);
}

}  // namespace slotmesh::admin
