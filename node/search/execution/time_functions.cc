#include "node/search/execution/time_functions.h"

#include <ctime>
#include <optional>
#include <string>

namespace slotmesh::node::search {
namespace {

constexpr uint64_t kStartOfYear10000 = 253'402'300'800;
constexpr size_t kTimeTextBytesMax = 1024;

Cell ParsedTime(std::string_view text, std::string_view format) {
  std::tm parts = {.tm_mday = 1, .tm_year = 70};
  if (strptime(std::string(text).c_str(), std::string(format).c_str(), &parts) == nullptr)
    return {};
  const int64_t offset = parts.tm_gmtoff;
  return Cell::Number(static_cast<double>(timegm(&parts) - offset));
}

Cell FormattedTime(const std::tm& parts, std::string_view format, RowArena& arena) {
  char text[kTimeTextBytesMax];
  const size_t size = std::strftime(text, sizeof(text), std::string(format).c_str(), &parts);
  return size == 0 ? Cell() : Cell::Text(arena.Copy({text, size}));
}

}  // namespace

Cell CallTimeFunction(Expression::Type type, ConstRow operands, Workspace& workspace) {
  using Type = Expression::Type;
  constexpr uint64_t kMinute = 60;
  constexpr uint64_t kHour = 60 * kMinute;
  constexpr uint64_t kDay = 24 * kHour;
  if (type == Type::kParseTime) return ParsedTime(operands[0].text, operands[1].text);
  const std::optional<uint64_t> seconds = ToCount(Cell::Number(ToNumber(operands[0]).value_or(-1)));
  if (!seconds || *seconds >= kStartOfYear10000) return {};
  if (type == Type::kMinute) return Cell::Count(*seconds / kMinute * kMinute);
  if (type == Type::kHour) return Cell::Count(*seconds / kHour * kHour);
  if (type == Type::kDay) return Cell::Count(*seconds / kDay * kDay);

  const auto moment = static_cast<std::time_t>(*seconds);
  std::tm parts = {};
  gmtime_r(&moment, &parts);
  if (type == Type::kMonth) return Cell::Count((*seconds / kDay - (parts.tm_mday - 1)) * kDay);
  if (type == Type::kYear) return Cell::Number(1900 + parts.tm_year);
  if (type == Type::kDayOfWeek) return Cell::Number(parts.tm_wday);
  if (type == Type::kDayOfMonth) return Cell::Number(parts.tm_mday);
  if (type == Type::kDayOfYear) return Cell::Number(parts.tm_yday);
  if (type == Type::kMonthOfYear) return Cell::Number(parts.tm_mon);
  return FormattedTime(parts, operands.size() > 1 ? operands[1].text : "%FT%TZ", workspace.of_row);
}

}  // namespace slotmesh::node::search
