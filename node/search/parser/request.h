// A parsed FT.SEARCH, FT.AGGREGATE or FT.INFO. Plain values, which own their texts.
//
// Each match of the query becomes a row, and passes the steps in order. All rows of a request have
// the same columns, and no step overwrites a column other than the key.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_REQUEST_H_
#define SLOTMESH_NODE_SEARCH_PARSER_REQUEST_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "node/search/parser/definition.h"
#include "node/search/parser/expression.h"
#include "node/search/parser/query.h"

namespace slotmesh::node::search {

enum class RequestKind : uint8_t { kSearch = 0, kAggregate = 1, kInfo = 2 };

// The document's key, or the encoded values of a group. It is unique, and breaks all ties.
inline constexpr ColumnId kKeyColumn = 0;

struct Column {
  // The two methods below rely on the order of these groups.
  enum class Source : uint8_t {
    kComputed,
    // The index has these.
    kKey,
    kSortText,  // `index` is a FieldId.
    kScore,
    kDistance,       // `index` is a position in Query::vectors.
    kIndexedNumber,  // `index` is a FieldId.
    // The document has these.
    kText,
    kValue,      // Like kText, but a JSON number is a number.
    kAllFields,  // A list of names and values.
  };

  bool is_number_of_index() const { return source >= Source::kScore && !is_in_document(); }
  bool is_in_document() const { return source >= Source::kText; }

  Source source = Source::kComputed;
  size_t index = 0;
  std::string identifier = {};  // A hash's field, or a JSONPath.
  // True if a step on the shards reads it. Other columns are loaded only for the rows that remain.
  bool early = false;
};

struct Property {
  std::string name;
  ColumnId column = 0;
};

struct SortKey {
  bool operator==(const SortKey&) const = default;

  ColumnId column = 0;
  bool descending = false;
};

struct Reducer {
  enum class Type : uint8_t {
    kCount,
    kSum,
    kAverage,
    kMin,
    kMax,
    kDeviation,
    kQuantile,
    kCountDistinct,
    kToList,
    kFirstValue,
    kSample,
  };

  Type type = Type::kCount;
  ColumnId input = 0;
  ColumnId output = 0;
  double argument = 0;              // The quantile, or the size of the sample.
  std::vector<SortKey> order = {};  // For kFirstValue.
};

struct ApplyStep {
  Expression expression;
  ColumnId output = 0;
};

struct FilterStep {
  Expression condition;
};

// Sorts the rows, and passes those at the positions from `begin` to before `end`.
struct SortStep {
  static constexpr uint64_t kNoEnd = UINT64_MAX;

  std::vector<SortKey> keys;
  uint64_t begin = 0;
  uint64_t end = kNoEnd;
};

struct GroupStep {
  std::vector<ColumnId> inputs;
  std::vector<ColumnId> outputs;  // One for each input.
  std::vector<Reducer> reducers;
};

using Step = std::variant<ApplyStep, FilterStep, SortStep, GroupStep>;

struct Request {
  RequestKind kind = RequestKind::kSearch;
  std::shared_ptr<const Definition> definition;
  Query query;
  std::optional<int64_t> timeout_ms;  // As the client gave it, so it may be 0.

  std::vector<Column> columns;
  std::vector<Step> steps;
  // The position of the first SortStep or GroupStep, which only FT.INFO lacks. The shards run the
  // steps before it, and their part of this one. The merger completes it, and runs the rest.
  size_t merge_step = 0;

  std::vector<Property> shown;
  std::optional<ColumnId> all_fields;   // The reply adds the fields whose names `shown` lacks.
  std::optional<ColumnId> shown_score;  // WITHSCORES.
  bool no_content = false;
  uint64_t reply_rows_max = UINT64_MAX;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_REQUEST_H_
