#include "node/search/parser/expression_parser.h"

#include <cmath>
#include <optional>
#include <string>
#include <utility>

#include "node/resp/numbers.h"
#include "node/search/parser/limits.h"

namespace slotmesh::node::search {
namespace {

struct InfixOperator {
  std::string_view token;
  Expression::Type type;
  int precedence;
};

constexpr int kNotPrecedence = 3;
// The first match wins, so "<=" must precede "<".
constexpr InfixOperator kInfixOperators[] = {
    {"||", Expression::Type::kOr, 1},          {"&&", Expression::Type::kAnd, 2},
    {"==", Expression::Type::kEqual, 4},       {"!=", Expression::Type::kNotEqual, 4},
    {"<=", Expression::Type::kLessOrEqual, 4}, {">=", Expression::Type::kGreaterOrEqual, 4},
    {"<", Expression::Type::kLess, 4},         {">", Expression::Type::kGreater, 4},
    {"+", Expression::Type::kAdd, 5},          {"-", Expression::Type::kSubtract, 5},
    {"*", Expression::Type::kMultiply, 6},     {"/", Expression::Type::kDivide, 6},
    {"%", Expression::Type::kModulo, 6},       {"^", Expression::Type::kPower, 7},
};

template <typename... Operands>
Expression Operation(Expression::Type type, Operands... operands) {
  Expression operation = {type};
  (operation.operands.push_back(std::move(operands)), ...);
  return operation;
}

Expression NumberLiteral(double number) {
  return {.type = Expression::Type::kNumber, .number = number};
}

class ExpressionParser {
 public:
  ExpressionParser(Scanner& in, FunctionFinder find_function,
                   absl::FunctionRef<ColumnId(std::string_view)> column_of)
      : in_(in), find_function_(find_function), column_of_(column_of) {}

  // Reads operators of at least this precedence.
  Expression Infix(int precedence = 0) {
    Expression left = Operand();
    while (const InfixOperator* const infix = TakeInfix(precedence)) {
      const Scanner::Level level(in_);
      // The right operand takes operators of the same precedence only for ^, so 2^3^2 is 2^(3^2).
      const int right_precedence =
          infix->precedence + (infix->type == Expression::Type::kPower ? 0 : 1);
      Expression right = Infix(right_precedence);
      left = Operation(infix->type, std::move(left), std::move(right));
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
    if (in_.Take("!")) return Operation(Expression::Type::kNot, Infix(kNotPrecedence));
    if (in_.Take("-")) return Operation(Expression::Type::kSubtract, NumberLiteral(0), Operand());
    if (in_.Take("+")) return Operand();
    if (in_.Take("(")) {
      Expression inner = Infix();
      in_.Expect(")");
      return inner;
    }
    if (in_.Take("@"))
      return {.type = Expression::Type::kColumn, .column = column_of_(in_.Word("."))};
    if (in_.Take("$"))
      return {.type = Expression::Type::kText, .text = std::string(in_.Parameter())};
    if (const auto text = in_.Quoted(in_.Sees("'") ? '\'' : '"'))
      return {.type = Expression::Type::kText, .text = Unescaped(*text)};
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
    const std::optional<FunctionSignature> function = find_function_(name);
    if (!function) {
      in_.error().Refuse("The function '", name, "'");
      return {};
    }
    Expression call = {.type = function->type, .function = function->id};
    if (!in_.error().ok()) return call;
    do {
      call.operands.push_back(Infix());
    } while (in_.Take(","));
    in_.Expect(")");
    if (call.operands.size() < function->operands_min ||
        call.operands.size() > function->operands_max) {
      in_.error().Fail("Wrong number of arguments for the function '", name, "'");
    }
    return call;
  }

  Scanner& in_;
  const FunctionFinder find_function_;
  absl::FunctionRef<ColumnId(std::string_view)> column_of_;
  size_t terms_ = 0;
};

}  // namespace

Expression ParseExpression(Scanner& in, FunctionFinder find_function,
                           absl::FunctionRef<ColumnId(std::string_view)> column_of) {
  Expression expression = ExpressionParser(in, find_function, column_of).Infix();
  if (!in.SkipBlanks().empty()) in.FailSyntax();
  return expression;
}

}  // namespace slotmesh::node::search
