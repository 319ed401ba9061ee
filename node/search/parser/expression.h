// A parsed expression of APPLY or FILTER. Plain values.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_EXPRESSION_H_
#define SLOTMESH_NODE_SEARCH_PARSER_EXPRESSION_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace slotmesh::node::search {

// The position of a value in a row.
using ColumnId = uint32_t;

// Identifies a function for the evaluator.
using FunctionId = uint8_t;

struct Expression {
  enum class Type : uint8_t {
    kNull,
    kNumber,
    kText,
    kColumn,
    // The evaluator runs these itself, and may skip operands.
    kNot,
    kOr,
    kAnd,
    kCase,
    kExists,
    // These get the values of all their operands.
    kEqual,
    kNotEqual,
    kLess,
    kLessOrEqual,
    kGreater,
    kGreaterOrEqual,
    kAdd,
    kSubtract,
    kMultiply,
    kDivide,
    kModulo,
    kPower,
    kFunction,
  };

  Type type = Type::kNull;
  FunctionId function = 0;
  ColumnId column = 0;
  double number = 0;
  std::string text = {};
  std::vector<Expression> operands = {};
};

// What the parser must know about a function.
struct FunctionSignature {
  Expression::Type type;
  FunctionId id;
  size_t operands_min;
  size_t operands_max;
};

// Finds a function by its name, in any case. The evaluator supplies it, so that one row of one
// table defines a function (node/search/execution/evaluate.h).
using FunctionFinder = std::optional<FunctionSignature> (*)(std::string_view name);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_EXPRESSION_H_
