#include "node/search/execution/evaluate.h"

#include <cmath>
#include <compare>
#include <optional>

#include "absl/container/inlined_vector.h"
#include "absl/strings/ascii.h"
#include "node/data/geohash.h"
#include "node/search/execution/text_functions.h"
#include "node/search/execution/time_functions.h"

namespace slotmesh::node::search {
namespace {

bool IsTrue(const Cell& cell) { return cell.number != 0 || !cell.text.empty(); }
Cell Truth(bool value) { return Cell::Number(value ? 1 : 0); }

double RequiredNumber(const Cell& cell, FirstError& error) {
  const std::optional<double> number = ToNumber(cell);
  if (!number) error.Fail("Error converting string '", cell.text, "' to number");
  return number.value_or(0);
}

bool AreEqual(const Cell& a, const Cell& b) {
  if (a.is_number() || b.is_number()) return ToNumber(a) == ToNumber(b);
  return a.type == b.type && a.text == b.text;
}

std::partial_ordering OrderOf(const Cell& a, const Cell& b, FirstError& error) {
  if (a.is_null() || b.is_null()) return std::partial_ordering::unordered;
  if (!a.is_number() && !b.is_number()) return std::compare_three_way()(a.text, b.text);
  return std::compare_three_way()(RequiredNumber(a, error), RequiredNumber(b, error));
}

// Each place is two numbers, or a text with both. The result is in meters, to a centimeter.
Cell DistanceBetween(ConstRow operands) {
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

Cell Arithmetic(Expression::Type type, ConstRow operands, FirstError& error) {
  using Type = Expression::Type;
  if (operands.front().is_null() || operands.back().is_null()) return {};
  const double a = RequiredNumber(operands.front(), error);
  const double b = RequiredNumber(operands.back(), error);
  if (type == Type::kAdd) return Cell::Number(a + b);
  if (type == Type::kSubtract) return Cell::Number(a - b);
  if (type == Type::kMultiply) return Cell::Number(a * b);
  if (type == Type::kDivide) return Cell::Number(a / b);
  if (type == Type::kModulo) return Cell::Number(std::fmod(a, b));
  return Cell::Number(type == Type::kPower ? std::pow(a, b) : a);
}

double Mathematics(Expression::Type type, double x) {
  using Type = Expression::Type;
  if (type == Type::kAbs) return std::abs(x);
  if (type == Type::kCeil) return std::ceil(x);
  if (type == Type::kFloor) return std::floor(x);
  if (type == Type::kLog) return std::log(x);
  if (type == Type::kLog2) return std::log2(x);
  return type == Type::kExp ? std::exp(x) : std::sqrt(x);
}

Cell Compute(Expression::Type type, ConstRow operands, Workspace& workspace) {
  using Type = Expression::Type;
  const Cell& first = operands[0];
  if (type >= Type::kFirstOfText) return CallTextFunction(type, operands, workspace);
  if (type >= Type::kFirstOfTime) return CallTimeFunction(type, operands, workspace);
  if (type >= Type::kFirstOfMathematics)
    return Cell::Number(Mathematics(type, ToNumber(first).value_or(NAN)));
  if (type >= Type::kFirstOfArithmetic) return Arithmetic(type, operands, workspace.error);
  if (type == Type::kGeoDistance) return DistanceBetween(operands);
  if (type == Type::kEqual) return Truth(AreEqual(first, operands[1]));
  if (type == Type::kNotEqual) return Truth(!AreEqual(first, operands[1]));
  const std::partial_ordering order = OrderOf(first, operands[1], workspace.error);
  if (type == Type::kLess) return Truth(std::is_lt(order));
  if (type == Type::kLessOrEqual) return Truth(std::is_lteq(order));
  return Truth(type == Type::kGreater ? std::is_gt(order) : std::is_gteq(order));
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
    workspace.computed_bytes += operands.emplace_back(operand(i)).text.size();
  }
  budget.Spend(CostOf(operands));
  workspace.error.CheckLimit(workspace.computed_bytes, kComputedBytesMax,
                             "bytes in the expressions of one row");
  return workspace.error.ok() ? Compute(expression.type, operands, workspace) : Cell();
}

}  // namespace

bool RunRowStep(const Step& step, Row row, Workspace& workspace, Budget& budget) {
  const auto* const apply = std::get_if<ApplyStep>(&step);
  if (apply == nullptr)
    return IsTrue(Evaluate(std::get<FilterStep>(step).condition, row, workspace, budget));
  row[apply->output] = Evaluate(apply->expression, row, workspace, budget);
  return true;
}

}  // namespace slotmesh::node::search
