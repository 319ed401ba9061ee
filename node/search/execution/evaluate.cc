#include "node/search/execution/evaluate.h"

#include <algorithm>
#include <bitset>
#include <cmath>
#include <compare>
#include <ctime>
#include <functional>
#include <iterator>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "absl/strings/ascii.h"
#include "node/data/geohash.h"
#include "node/search/parser/expression.h"
#include "node/search/parser/limits.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

// --- Operators. ---

bool IsTrue(const Cell& cell) { return cell.number != 0 || !cell.text.empty(); }
Cell Truth(bool value) { return Cell::Number(value ? 1 : 0); }

double RequiredNumber(const Cell& cell, FirstError& error) {
  const std::optional<double> number = ToNumber(cell);
  if (!number) error.Fail("Error converting string '", cell.text, "' to number");
  return number.value_or(0);
}

// If either is a number, the other is converted. A text that is no number is then just unequal.
bool AreEqual(const Cell& a, const Cell& b) {
  if (a.is_number() || b.is_number()) return ToNumber(a) == ToNumber(b);
  return a.type == b.type && a.text == b.text;
}

std::partial_ordering OrderOf(const Cell& a, const Cell& b, FirstError& error) {
  if (a.is_null() || b.is_null()) return std::partial_ordering::unordered;
  if (!a.is_number() && !b.is_number()) return std::compare_three_way()(a.text, b.text);
  return std::compare_three_way()(RequiredNumber(a, error), RequiredNumber(b, error));
}

template <typename Operator>
Cell Arithmetic(const Cell& a, const Cell& b, FirstError& error, Operator compute) {
  if (a.is_null() || b.is_null()) return {};
  // As in RediSearch, the empty text counts as 0.
  const auto number_of = [&](const Cell& cell) {
    return cell.type == Cell::Type::kText && cell.text.empty() ? 0 : RequiredNumber(cell, error);
  };
  const double x = number_of(a);
  const double y = number_of(b);
  return Cell::Number(compute(x, y));
}

// --- Functions of numbers. ---

// Unlike an operator, a mathematical function gives NaN for anything that is no number.
template <auto kCompute>
Cell OfNumber(ConstRow operands, Workspace&) {
  return Cell::Number(kCompute(ToNumber(operands[0]).value_or(NAN)));
}

// The standard does not allow taking the addresses of its own functions.
double Absolute(double x) { return std::abs(x); }
double Ceiling(double x) { return std::ceil(x); }
double Floor(double x) { return std::floor(x); }
double NaturalLog(double x) { return std::log(x); }
double BinaryLog(double x) { return std::log2(x); }
double Exponential(double x) { return std::exp(x); }
double SquareRoot(double x) { return std::sqrt(x); }

Cell ConvertToNumber(ConstRow operands, Workspace& workspace) {
  if (operands[0].is_null()) return {};
  return Cell::Number(RequiredNumber(operands[0], workspace.error));
}

// Each place is two numbers, or a text with both. The result is in meters, to a centimeter.
Cell DistanceBetween(ConstRow operands, Workspace&) {
  absl::InlinedVector<double, 4> numbers;
  for (const Cell& operand : operands) {
    const size_t cut = operand.text.find_first_of(", ");
    if (cut == std::string_view::npos) {
      numbers.push_back(ToNumber(operand).value_or(NAN));
      continue;
    }
    for (const std::string_view half :
         {operand.text.substr(0, cut), operand.text.substr(cut + 1)}) {
      numbers.push_back(ParseDouble(ToStd(absl::StripAsciiWhitespace(ToAbsl(half)))).value_or(NAN));
    }
  }
  if (numbers.size() != 4) return Cell::Number(NAN);
  return Cell::Number(
      std::round(100 * GeoDistance({numbers[0], numbers[1]}, {numbers[2], numbers[3]})) / 100);
}

// --- Functions of texts. Sizes and offsets count bytes. Each takes linear time. ---

// Gives null unless the first operand is a text. `kCompute` gets it apart from the others.
template <Cell (*kCompute)(std::string_view text, ConstRow rest, Workspace& workspace)>
Cell OfText(ConstRow operands, Workspace& workspace) {
  if (operands[0].type != Cell::Type::kText) return {};
  return kCompute(operands[0].text, operands.subspan(1), workspace);
}

// For the functions that look for their second operand in the first. A number counts as its text.
template <size_t (*kCount)(std::string_view text, std::string_view part)>
Cell OfTextAndPart(ConstRow operands, Workspace&) {
  const Cell& part = operands[1];
  if (operands[0].type != Cell::Type::kText || part.is_null() || part.is_list()) return {};
  NumberDigits digits;
  return Cell::Count(kCount(operands[0].text, ToText(part, digits)));
}

Cell ConvertToText(ConstRow operands, Workspace& workspace) {
  if (operands[0].is_list()) return {};
  NumberDigits digits;
  return Cell::Text(workspace.row_arena.Copy(ToText(operands[0], digits)));
}

Cell UpperCase(std::string_view text, ConstRow, Workspace& workspace) {
  return Cell::Text(workspace.row_arena.Copy(absl::AsciiStrToUpper(ToAbsl(text))));
}

Cell LowerCase(std::string_view text, ConstRow, Workspace& workspace) {
  return Cell::Text(workspace.row_arena.Copy(absl::AsciiStrToLower(ToAbsl(text))));
}

Cell TextLength(std::string_view text, ConstRow, Workspace&) { return Cell::Count(text.size()); }

size_t StartsWith(std::string_view text, std::string_view part) {
  return text.starts_with(part) ? 1 : 0;
}

// Overlapping occurrences count. The method of Knuth, Morris and Pratt keeps the time linear,
// although a client chooses both texts.
size_t CountOccurrences(std::string_view text, std::string_view part) {
  if (part.empty()) return text.size() + 1;
  // For each length of a match, the next shorter match that ends at the same place.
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

// The operands are an offset and a size. Negative numbers count from the end.
Cell Substring(std::string_view text, ConstRow range, Workspace&) {
  const auto within = [&text](double number) {
    const auto size = static_cast<double>(text.size());
    return static_cast<size_t>(std::clamp(number < 0 ? number + size : number, 0.0, size));
  };
  const double start = ToNumber(range[0]).value_or(NAN);
  const double size = ToNumber(range[1]).value_or(NAN);
  if (std::isnan(start) || std::isnan(size)) return {};
  text.remove_prefix(within(start));
  return Cell::Text(text.substr(0, within(size)));
}

// The format knows only %s and %%.
Cell Formatted(std::string_view format, ConstRow values, Workspace& workspace) {
  FirstError& error = workspace.error;
  std::string text;
  NumberDigits digits;
  for (size_t i = 0; i < format.size() && error.ok(); ++i) {
    if (format[i] != '%') {
      text += format[i];
      continue;
    }
    ++i;
    const std::string_view specifier = format.substr(i, 1);  // Empty at the end of the format.
    if (specifier == "%") {
      text += '%';
    } else if (specifier != "s") {
      error.Fail("Unknown format specifier passed");
    } else if (values.empty()) {
      error.Fail("Not enough arguments for format");
    } else {
      text += values[0].is_null() || values[0].is_list() ? "(null)" : ToText(values[0], digits);
      values.remove_prefix(1);
    }
  }
  return Cell::Text(workspace.row_arena.Copy(text));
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

// The options are the separators, and the bytes to strip from each piece.
Cell SplitToList(std::string_view text, ConstRow options, Workspace& workspace) {
  FirstError& error = workspace.error;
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
  return Cell::List(workspace.row_arena.Copy(list));
}

// --- Functions of Unix times in seconds. They use UTC. ---

constexpr uint64_t kMinuteSeconds = 60;
constexpr uint64_t kHourSeconds = 60 * kMinuteSeconds;
constexpr uint64_t kDaySeconds = 24 * kHourSeconds;

constexpr int64_t kStartOfYear1 = -62'135'596'800;
constexpr int64_t kStartOfYear10000 = 253'402'300'800;

// Nothing for a time before 1970 or after 9999. The functions then give null.
std::optional<uint64_t> ToUnixSeconds(const Cell& cell) {
  const std::optional<uint64_t> seconds = ToCount(Cell::Number(ToNumber(cell).value_or(-1)));
  if (!seconds || *seconds >= kStartOfYear10000) return std::nullopt;
  return seconds;
}

std::tm CalendarOf(int64_t seconds) {
  const auto time = static_cast<std::time_t>(seconds);
  std::tm calendar = {};
  gmtime_r(&time, &calendar);
  return calendar;
}

template <uint64_t (*kCompute)(uint64_t seconds)>
Cell OfTime(ConstRow operands, Workspace&) {
  const std::optional<uint64_t> seconds = ToUnixSeconds(operands[0]);
  return seconds ? Cell::Count(kCompute(*seconds)) : Cell();
}

template <uint64_t kUnitSeconds>
uint64_t StartOf(uint64_t seconds) {
  return seconds / kUnitSeconds * kUnitSeconds;
}

uint64_t StartOfMonth(uint64_t seconds) {
  return StartOf<kDaySeconds>(seconds) - (CalendarOf(seconds).tm_mday - 1) * kDaySeconds;
}

uint64_t YearOf(uint64_t seconds) { return 1900 + CalendarOf(seconds).tm_year; }
// As in std::tm, only the day of the month counts from 1.
uint64_t DayOfMonth(uint64_t seconds) { return CalendarOf(seconds).tm_mday; }
uint64_t DayOfWeek(uint64_t seconds) { return CalendarOf(seconds).tm_wday; }
uint64_t DayOfYear(uint64_t seconds) { return CalendarOf(seconds).tm_yday; }
uint64_t MonthOfYear(uint64_t seconds) { return CalendarOf(seconds).tm_mon; }

// The operands are a text and its format.
Cell ParsedTime(ConstRow operands, Workspace&) {
  const std::string text(operands[0].text);
  const std::string format(operands[1].text);
  // What the format omits is taken from 1 January 1970.
  std::tm calendar = {.tm_mday = 1, .tm_year = 70};
  if (strptime(text.c_str(), format.c_str(), &calendar) == nullptr) return {};
  const int64_t offset = calendar.tm_gmtoff;  // timegm() ignores the zone, and overwrites it.
  return Cell::Number(static_cast<double>(timegm(&calendar) - offset));
}

// The operands are a time and an optional format. As in RediSearch, this function alone also takes
// a time before 1970.
Cell FormattedTime(ConstRow operands, Workspace& workspace) {
  constexpr size_t kTextBytesMax = 1024;
  const double seconds = ToNumber(operands[0]).value_or(NAN);
  if (!(seconds >= kStartOfYear1 && seconds < kStartOfYear10000)) return {};
  const std::tm calendar = CalendarOf(static_cast<int64_t>(seconds));
  const std::string format(operands.size() > 1 ? operands[1].text : "%FT%TZ");
  char text[kTextBytesMax];
  const size_t size = std::strftime(text, sizeof(text), format.c_str(), &calendar);
  return size == 0 ? Cell() : Cell::Text(workspace.row_arena.Copy({text, size}));
}

// --- The table of functions, which the parser and the evaluator read. ---

struct Function {
  std::string_view name;
  // Gets as many operands as the row allows. Null unless `type` is kFunction.
  Cell (*evaluate)(ConstRow operands, Workspace& workspace) = nullptr;
  size_t operands_min = 1;
  size_t operands_max = operands_min;
  Expression::Type type = Expression::Type::kFunction;
};

constexpr Function kFunctions[] = {
    {.name = "abs", .evaluate = OfNumber<Absolute>},
    {.name = "case", .operands_min = 3, .type = Expression::Type::kCase},
    {.name = "ceil", .evaluate = OfNumber<Ceiling>},
    {.name = "contains", .evaluate = OfTextAndPart<CountOccurrences>, .operands_min = 2},
    {.name = "day", .evaluate = OfTime<StartOf<kDaySeconds>>},
    {.name = "dayofmonth", .evaluate = OfTime<DayOfMonth>},
    {.name = "dayofweek", .evaluate = OfTime<DayOfWeek>},
    {.name = "dayofyear", .evaluate = OfTime<DayOfYear>},
    {.name = "exists", .type = Expression::Type::kExists},
    {.name = "exp", .evaluate = OfNumber<Exponential>},
    {.name = "floor", .evaluate = OfNumber<Floor>},
    {.name = "format", .evaluate = OfText<Formatted>, .operands_max = kExpressionTermsMax},
    {.name = "geodistance", .evaluate = DistanceBetween, .operands_min = 2, .operands_max = 4},
    {.name = "hour", .evaluate = OfTime<StartOf<kHourSeconds>>},
    {.name = "log", .evaluate = OfNumber<NaturalLog>},
    {.name = "log2", .evaluate = OfNumber<BinaryLog>},
    {.name = "lower", .evaluate = OfText<LowerCase>},
    {.name = "minute", .evaluate = OfTime<StartOf<kMinuteSeconds>>},
    {.name = "month", .evaluate = OfTime<StartOfMonth>},
    {.name = "monthofyear", .evaluate = OfTime<MonthOfYear>},
    {.name = "parsetime", .evaluate = ParsedTime, .operands_min = 2},
    {.name = "split", .evaluate = OfText<SplitToList>, .operands_max = 3},
    {.name = "sqrt", .evaluate = OfNumber<SquareRoot>},
    {.name = "startswith", .evaluate = OfTextAndPart<StartsWith>, .operands_min = 2},
    {.name = "strlen", .evaluate = OfText<TextLength>},
    {.name = "substr", .evaluate = OfText<Substring>, .operands_min = 3},
    {.name = "timefmt", .evaluate = FormattedTime, .operands_max = 2},
    {.name = "to_number", .evaluate = ConvertToNumber},
    {.name = "to_str", .evaluate = ConvertToText},
    {.name = "upper", .evaluate = OfText<UpperCase>},
    {.name = "year", .evaluate = OfTime<YearOf>},
};
static_assert(std::size(kFunctions) <= std::numeric_limits<FunctionId>::max());
static_assert(std::ranges::all_of(kFunctions, [](const Function& function) {
  return (function.evaluate != nullptr) == (function.type == Expression::Type::kFunction);
}));

// --- Evaluation. ---

// Applies an operator or a function to the values of its operands.
Cell Compute(const Expression& expression, ConstRow operands, Workspace& workspace) {
  using Type = Expression::Type;
  const Cell& a = operands.front();
  const Cell& b = operands.back();
  FirstError& error = workspace.error;
  switch (expression.type) {
    case Type::kFunction:
      return kFunctions[expression.function].evaluate(operands, workspace);
    case Type::kEqual:
      return Truth(AreEqual(a, b));
    case Type::kNotEqual:
      return Truth(!AreEqual(a, b));
    case Type::kLess:
      return Truth(std::is_lt(OrderOf(a, b, error)));
    case Type::kLessOrEqual:
      return Truth(std::is_lteq(OrderOf(a, b, error)));
    case Type::kGreater:
      return Truth(std::is_gt(OrderOf(a, b, error)));
    case Type::kGreaterOrEqual:
      return Truth(std::is_gteq(OrderOf(a, b, error)));
    case Type::kAdd:
      return Arithmetic(a, b, error, std::plus());
    case Type::kSubtract:
      return Arithmetic(a, b, error, std::minus());
    case Type::kMultiply:
      return Arithmetic(a, b, error, std::multiplies());
    case Type::kDivide:
      return Arithmetic(a, b, error, std::divides());
    case Type::kModulo:
      return Arithmetic(a, b, error, [](double x, double y) { return std::fmod(x, y); });
    case Type::kPower:
      return Arithmetic(a, b, error, [](double x, double y) { return std::pow(x, y); });
    case Type::kNull:
    case Type::kNumber:
    case Type::kText:
    case Type::kColumn:
    case Type::kNot:
    case Type::kOr:
    case Type::kAnd:
    case Type::kCase:
    case Type::kExists:
      break;  // Evaluate() handles these.
  }
  return {};
}

Cell Evaluate(const Expression& expression, ConstRow row, Workspace& workspace, Budget& budget) {
  using Type = Expression::Type;
  const auto operand = [&](size_t i) {
    return Evaluate(expression.operands[i], row, workspace, budget);
  };
  budget.Spend(10);
  switch (expression.type) {
    case Type::kNull:
      return {};
    case Type::kNumber:
      return Cell::Number(expression.number);
    case Type::kText:
      return Cell::Text(expression.text);
    case Type::kColumn:
      return row[expression.column];
    case Type::kOr:
      return Truth(IsTrue(operand(0)) || IsTrue(operand(1)));
    case Type::kAnd:
      return Truth(IsTrue(operand(0)) && IsTrue(operand(1)));
    case Type::kNot:
      return Truth(!IsTrue(operand(0)));
    case Type::kCase:
      return operand(IsTrue(operand(0)) ? 1 : 2);
    case Type::kExists:
      return Truth(!operand(0).is_null());
    default:
      break;
  }
  absl::InlinedVector<Cell, 4> operands;
  for (size_t i = 0; i < expression.operands.size(); ++i) {
    operands.push_back(operand(i));
    workspace.computed_bytes += operands.back().text.size();
  }
  budget.Spend(CostOf(operands));
  // A slice cannot end within a row, so this limit bounds the time and the memory of one.
  workspace.error.CheckLimit(workspace.computed_bytes, kComputedBytesMax,
                             "bytes in the expressions of one row");
  return workspace.error.ok() ? Compute(expression, operands, workspace) : Cell();
}

}  // namespace

std::optional<FunctionSignature> FindFunction(std::string_view name) {
  for (size_t id = 0; id < std::size(kFunctions); ++id) {
    const Function& function = kFunctions[id];
    if (!EqualsIgnoreCase(name, function.name)) continue;
    return FunctionSignature{function.type, static_cast<FunctionId>(id), function.operands_min,
                             function.operands_max};
  }
  return std::nullopt;
}

bool RunRowStep(const Step& step, Row row, Workspace& workspace, Budget& budget) {
  const auto* const apply = std::get_if<ApplyStep>(&step);
  if (apply == nullptr)
    return IsTrue(Evaluate(std::get<FilterStep>(step).condition, row, workspace, budget));
  row[apply->output] = Evaluate(apply->expression, row, workspace, budget);
  return true;
}

}  // namespace slotmesh::node::search
