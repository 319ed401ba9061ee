// A parsed command that reads an index. Plain values, which own their texts.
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

enum class RequestKind : uint8_t { kSearch = 0, kAggregate = 1, kInfo = 2, kHybrid, kTagValues };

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
  // If not empty, the positions count only the rows whose rank (execution/cell.h) is greater.
  std::string after = {};
};

struct GroupStep {
  std::vector<ColumnId> inputs;
  std::vector<ColumnId> outputs;  // One for each input.
  std::vector<Reducer> reducers;
};

// The first step of FT.HYBRID. It takes the best rows of the text query and of the vector query,
// joins those with equal keys, and scores them.
struct FuseStep {
  enum class Method : uint8_t { kReciprocalRank, kLinear };

  // The first key of each is its query's score or distance. It is null in the other query's rows.
  SortStep text_order;
  SortStep vector_order;
  ColumnId score = 0;
  ColumnId key_size = 0;  // Breaks ties, as Query::shorter_keys_first does.
  Method method = Method::kReciprocalRank;
  double constant = 60;        // Is added to a rank.
  double text_weight = 0.3;    // For kLinear.
  double vector_weight = 0.7;  // For kLinear.
};

using Step = std::variant<ApplyStep, FilterStep, SortStep, GroupStep, FuseStep>;

// In these two, an empty list of fields stands for all TEXT fields.
struct HighlightOptions {
  std::vector<FieldId> fields;
  std::string open_tag = "<b>";
  std::string close_tag = "</b>";
};
struct SummaryOptions {
  std::vector<FieldId> fields;
  size_t fragments = 3;
  size_t fragment_words = 20;
  std::string separator = "... ";
};

struct CursorOptions {
  static constexpr int64_t kIdleMillisMax = 300'000;

  uint64_t count = 1000;  // The rows of one read.
  int64_t idle_ms = kIdleMillisMax;
};

struct Request {
  RequestKind kind = RequestKind::kSearch;
  std::shared_ptr<const Definition> definition;
  Query query;
  std::optional<Query> vector_query;  // FT.HYBRID runs this one too.
  FieldId tag_field = 0;              // Of FT.TAGVALS.
  // The request needs only so many fields of the index, which matters while FT.ALTER adds more.
  size_t fields_read = 0;
  std::optional<int64_t> timeout_ms;  // As the client gave it, so it may be 0.

  std::vector<Column> columns;
  std::vector<Step> steps;
  // The position of the first step that needs all rows, which only FT.INFO lacks. The shards run
  // the steps before it, and their part of this one. The merger completes it, and runs the rest.
  size_t merge_step = 0;
  // The shards load no contents, and the merger stops at the offset of LIMIT.
  bool finds_offset = false;

  std::vector<Property> shown;
  std::optional<ColumnId> all_fields;      // The reply adds the fields whose names `shown` lacks.
  std::optional<ColumnId> shown_score;     // WITHSCORES.
  std::optional<ColumnId> shown_sort_key;  // WITHSORTKEYS.
  bool no_content = false;
  std::optional<HighlightOptions> highlight;
  std::optional<SummaryOptions> summary;
  std::optional<CursorOptions> cursor;
  uint64_t reply_rows_max = UINT64_MAX;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_REQUEST_H_
