#include "node/search/parser/expression_parser.h"

#include <cmath>
#include <optional>
#include <string>
#include <utility>

#include "node/resp/numbers.h"
#include "node/search/parser/limits.h"

namespace slotmesh::node::search {
namespace {

using Term = Expression::Type;

struct InfixOperator {
  std::string_view token;
  Term type;
  int precedence;
};

constexpr int kNotPrecedence = 3;
// A token precedes its prefixes.
constexpr InfixOperator kInfixOperators[] = {
    {"||", Term::kOr, 1},       {"&&", Term::kAnd, 2},         {"==", Term::kEqual, 4},
    {"!=", Term::kNotEqual, 4}, {"<=", Term::kLessOrEqual, 4}, {">=", Term::kGreaterOrEqual, 4},
    {"<", Term::kLess, 4},      {">", Term::kGreater, 4},      {"+", Term::kAdd, 5},
    {"-", Term::kSubtract, 5},  {"*", Term::kMultiply, 6},     {"/", Term::kDivide, 6},
    {"%", Term::kModulo, 6},    {"^", Term::kPower, 7},
};

struct FunctionSignature {
  std::string_view name;
  Term type;
  size_t operands_min = 1;
  size_t operands_max = 1;
};

constexpr FunctionSignature kFunctionSignatures[] = {
    {"abs", Term::kAbs},
    {"case", Term::kCase, 3, 3},
    {"ceil", Term::kCeil},
    {"contains", Term::kContains, 2, 2},
    {"day", Term::kDay},
    {"dayofmonth", Term::kDayOfMonth},
    {"dayofweek", Term::kDayOfWeek},
    {"dayofyear", Term::kDayOfYear},
    {"exists", Term::kExists},
    {"exp", Term::kExp},
    {"floor", Term::kFloor},
    {"format", Term::kFormat, 1, kExpressionTermsMax},
    {"geodistance", Term::kGeoDistance, 2, 4},
    {"hour", Term::kHour},
    {"log", Term::kLog},
    {"log2", Term::kLog2},
    {"lower", Term::kLower},
    {"minute", Term::kMinute},
    {"month", Term::kMonth},
    {"monthofyear", Term::kMonthOfYear},
    {"parsetime", Term::kParseTime, 2, 2},
    {"split", Term::kSplit, 1, 3},
    {"sqrt", Term::kSqrt},
    {"startswith", Term::kStartsWith, 2, 2},
    {"strlen", Term::kLength},
    {"substr", Term::kSubstring, 3, 3},
    {"timefmt", Term::kTimeFormat, 1, 2},
    {"to_number", Term::kToNumber},
    {"to_str", Term::kToText},
    {"upper", Term::kUpper},
    {"year", Term::kYear},
};

template <typename... Operands>
Expression Operation(Term type, Operands... operands) {
  Expression operation = {type};
  (operation.operands.push_back(std::move(operands)), ...);
  return operation;
}

Expression NumberLiteral(double number) { return {.type = Term::kNumber, .number = number}; }

class ExpressionParser {
 public:
  ExpressionParser(Scanner& in, absl::FunctionRef<ColumnId(std::string_view)> column_of)
      : in_(in), column_of_(column_of) {}

  // Reads operators of at least this precedence.
  Expression Infix(int precedence = 0) {
    Expression left = Operand();
    while (const InfixOperator* const infix = TakeInfix(precedence)) {
      const Scanner::Level level(in_);
      const bool binds_right = infix->type == Term::kPower;
      left =
          Operation(infix->type, std::move(left), Infix(infix->precedence + (binds_right ? 0 : 1)));
    }
    return left;
  }

 private:
  const InfixOperator* TakeInfix(int precedence) {
    for (const InfixOperator& infix : kInfixOperators) {
      if (infix.precedence >= precedence && in_.Take(infix.token)) return &infix;
    }
    return nullptr;
  }

  Expression Operand() {
    const Scanner::Level level(in_);
    in_.error().CheckLimit(++terms_, kExpressionTermsMax, "terms in an expression");
    if (in_.Take("!")) return Operation(Term::kNot, Infix(kNotPrecedence));
    if (in_.Take("-")) return Operation(Term::kSubtract, NumberLiteral(0), Operand());
    if (in_.Take("+")) return Operand();
    if (in_.Take("(")) {
      Expression inner = Infix();
      in_.Expect(")");
      return inner;
    }
    if (in_.Take("@")) return {.type = Term::kColumn, .column = column_of_(in_.Word("."))};
    if (in_.Take("$")) return {.type = Term::kText, .text = std::string(in_.Parameter())};
    if (const auto text = in_.Quoted(in_.Sees("'") ? '\'' : '"'))
      return {.type = Term::kText, .text = Unescaped(*text)};
    if (const size_t size = in_.NumberSize(); size > 0) {
      const std::optional<double> number = ParseDouble(in_.TakeBytes(size));
      if (!number) in_.FailSyntax();
      return NumberLiteral(number.value_or(0));
    }
    if (in_.TakeKeyword("inf")) return NumberLiteral(HUGE_VAL);
    return in_.TakeKeyword("NULL") ? Expression() : Call();
  }

  Expression Call() {
    const std::string name = in_.Word();
    if (!in_.Take("(")) in_.error().Fail("Unknown symbol '", name, "'");
    for (const FunctionSignature& function : kFunctionSignatures) {
      if (!EqualsIgnoreCase(name, function.name)) continue;
      Expression call = {function.type};
      if (!in_.error().ok()) return call;
      do {
        call.operands.push_back(Infix());
      } while (in_.Take(","));
      in_.Expect(")");
      if (call.operands.size() < function.operands_min ||
          call.operands.size() > function.operands_max) {
        in_.error().Fail("Wrong number of arguments for the function '", name, "'");
      }
      return call;
    }
    in_.error().Refuse("The function '", name, "'");
    return {};
  }

  Scanner& in_;
  absl::FunctionRef<ColumnId(std::string_view)> column_of_;
  size_t terms_ = 0;
};

}  // namespace

Expression ParseExpression(Scanner& in, absl::FunctionRef<ColumnId(std::string_view)> column_of) {
  Expression expression = ExpressionParser(in, column_of).Infix();
  if (!in.SkipBlanks().empty()) in.FailSyntax();
  return expression;
}

}  // namespace slotmesh::node::search
