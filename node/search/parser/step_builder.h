// Builds the columns and steps of a request whose query is parsed. It resolves the names of
// properties, and decides what the shards run. Thread-compatible, and borrows its arguments.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_STEP_BUILDER_H_
#define SLOTMESH_NODE_SEARCH_PARSER_STEP_BUILDER_H_

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "node/search/parser/first_error.h"
#include "node/search/parser/request.h"

namespace slotmesh::node::search {

inline constexpr uint64_t kDefaultRows = 10;

class StepBuilder {
 public:
  // Shows the distances that have names, and adds the step that keeps the nearest rows of a KNN.
  StepBuilder(Request& request, FirstError& error);

  ColumnId AddColumn(Column column = {});
  // The stored text of a field of the schema, a hash's field or a JSONPath.
  ColumnId AddText(std::string_view name) { return AddStored(name, Column::Source::kText); }
  // Like AddText(), but a JSON number gives a number.
  ColumnId AddStoredValue(std::string_view name) { return AddStored(name, Column::Source::kValue); }
  // Like AddStoredValue(), but a NUMERIC field gives its first number.
  ColumnId AddValue(std::string_view name);
  // The value that LOAD gives.
  ColumnId AddLoaded(std::string_view name);
  // The value that a field of the schema sorts by. SORTABLE without UNF folds its case.
  ColumnId AddSortable(std::string_view name);

  // Adds the property to the reply, or replaces the one of that name.
  void Show(std::string_view name, ColumnId column);
  void ShowDocument();
  std::optional<ColumnId> FindShown(std::string_view name) const;
  // A shown property. Before the first GROUPBY, it loads and shows a field of the schema.
  ColumnId Resolve(std::string_view name);
  bool grouped() const { return grouped_; }
  const std::vector<SortKey>& order() const { return order_; }

  // Begins FT.HYBRID, and fills in the step's columns. `__score` then names the fused score.
  FuseStep& Fuse(uint64_t window);
  void Apply(Expression expression, std::string_view name);
  void Filter(Expression condition);
  // Hides all properties.
  void Group(GroupStep step);
  // As in RediSearch, these two form one step in either order, unless a filter or a grouping lies
  // between them. A sort that no limit follows keeps kDefaultRows.
  void Sort(std::vector<SortKey> keys);
  void Limit(uint64_t offset, uint64_t count);

  void Finish();

 private:
  ColumnId AddStored(std::string_view name, Column::Source source);
  void AddStep(Step step);
  SortStep& OpenSort();
  void FuseSortWithKnn();
  void MarkEarly(const Expression& expression);
  void MarkEarly(const std::vector<SortKey>& keys);
  void MarkEarly(const Step& step);

  Request& request_;
  const Definition& definition_;
  FirstError& error_;
  std::optional<ColumnId> fused_score_;
  bool grouped_ = false;
  std::vector<SortKey> order_;  // The order of the rows so far.
  // The position of the SortStep that a further SORTBY or LIMIT may still join.
  std::optional<size_t> open_sort_;
  // The position of the SortStep that no LIMIT has followed yet.
  std::optional<size_t> unlimited_sort_;
  bool open_sort_has_keys_ = false;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_STEP_BUILDER_H_
