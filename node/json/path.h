// A parsed path: JSONPath (RFC 9535), or a legacy path, which lacks the leading $.
//
// The parser also accepts what RedisJSON adds: more characters in names, a dot before a bracket,
// the operator =~, and comparisons of queries that select several values.
//
// Thread-compatible. A path borrows its text. One with a few names and indexes allocates nothing.
#ifndef SLOTMESH_NODE_JSON_PATH_H_
#define SLOTMESH_NODE_JSON_PATH_H_

#include <cstdint>
#include <forward_list>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "absl/status/status.h"
#include "node/json/value.h"

namespace slotmesh::node::json {

struct Expression;

struct Selector {
  enum class Type : uint8_t { kName, kIndex, kWildcard, kSlice, kFilter };

  Type type = Type::kName;
  // Only the first selector of a segment has these two.
  bool descends = false;
  uint32_t segment_size = 1;

  std::string_view name = {};
  int64_t index = 0;  // Also the start of a slice.
  int64_t end = 0;
  int64_t step = 1;
  const Expression* filter = nullptr;
};

// The selectors of all segments, in order.
using Query = absl::InlinedVector<Selector, 4>;

// True if the query has only single names and indexes, and so selects at most one value.
bool IsSingular(const Query& query);

struct Expression {
  enum class Type : uint8_t {
    // These have values.
    kLiteral,
    kRelativeQuery,
    kRootQuery,
    kLength,
    kCount,
    kValue,
    // These are true or false.
    kOr,
    kAnd,
    kNot,
    kEqual,
    kNotEqual,
    kLess,
    kLessOrEqual,
    kGreater,
    kGreaterOrEqual,
    kMatch,
    kSearch,
    kRegex,  // The operator =~.
  };

  bool is_query() const { return type == Type::kRelativeQuery || type == Type::kRootQuery; }
  bool is_logical() const { return type >= Type::kOr; }

  Type type = Type::kLiteral;
  Value literal = {};
  Query query = {};
  absl::InlinedVector<const Expression*, 2> operands = {};
};

class Path {
 public:
  static bool IsLegacy(std::string_view text);

  // INVALID_ARGUMENT names the fault and its position. REQUIRES: the first call.
  absl::Status Parse(std::string_view text);

  const Query& query() const { return query_; }

 private:
  friend class PathParser;

  Query query_;
  std::forward_list<Expression> expressions_;
  std::forward_list<Value> unescaped_names_;
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_PATH_H_
