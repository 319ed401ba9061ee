// A parsed expression of APPLY or FILTER. Plain values.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_EXPRESSION_H_
#define SLOTMESH_NODE_SEARCH_PARSER_EXPRESSION_H_

#include <cstdint>
#include <string>
#include <vector>

namespace slotmesh::node::search {

// The position of a value in a row.
using ColumnId = uint32_t;

struct Expression {
  enum class Type : uint8_t {
    kNull,
    kNumber,
    kText,
    kColumn,
    // Logic.
    kNot,
    kOr,
    kAnd,
    kCase,
    kExists,
    // Comparisons.
    kEqual,
    kNotEqual,
    kLess,
    kLessOrEqual,
    kGreater,
    kGreaterOrEqual,
    kGeoDistance,
    // Arithmetic fails for a text that is no number.
    kAdd,
    kSubtract,
    kMultiply,
    kDivide,
    kModulo,
    kPower,
    kToNumber,
    // Mathematics gives NaN for such a text.
    kAbs,
    kCeil,
    kFloor,
    kLog,
    kLog2,
    kExp,
    kSqrt,
    // Time.
    kParseTime,
    kTimeFormat,
    kMinute,
    kHour,
    kDay,
    kMonth,
    kYear,
    kDayOfWeek,
    kDayOfMonth,
    kDayOfYear,
    kMonthOfYear,
    // Text.
    kToText,
    kUpper,
    kLower,
    kLength,
    kStartsWith,
    kContains,
    kSubstring,
    kFormat,
    kSplit,

    kFirstOfArithmetic = kAdd,
    kFirstOfMathematics = kAbs,
    kFirstOfTime = kParseTime,
    kFirstOfText = kToText,
  };

  Type type = Type::kNull;
  ColumnId column = 0;
  double number = 0;
  std::string text = {};
  std::vector<Expression> operands = {};
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_EXPRESSION_H_
