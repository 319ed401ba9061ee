#include "node/search/parser/step_builder.h"

#include <algorithm>
#include <string>
#include <utility>

#include "node/search/parser/limits.h"
#include "node/search/parser/schema.h"

namespace slotmesh::node::search {

StepBuilder::StepBuilder(Request& request, FirstError& error)
    : request_(request), definition_(*request.definition), error_(error) {
  constexpr size_t kUsualColumns = 8;
  request.columns.reserve(kUsualColumns);
  AddColumn({Column::Source::kKey});
  for (size_t i = 0; i < request.query.vectors.size(); ++i) {
    const VectorQuery& vector = request.query.vectors[i];
    const std::string& name = vector.distance_name;
    const ColumnId column = AddColumn({Column::Source::kDistance, i});
    if (FindField(definition_, name)) error.Fail("Property `", name, "` already exists in schema");
    if (FindShown(name)) error.Fail("Property `", name, "` specified more than once");
    if (!name.empty()) Show(name, column);
    if (!vector.count) continue;
    // Each shard finds its own nearest neighbours. This step keeps the nearest of them all.
    order_ = {{column}};
    AddStep(SortStep{.keys = order_, .end = *vector.count});
  }
}

ColumnId StepBuilder::AddColumn(Column column) {
  request_.columns.push_back(std::move(column));
  error_.CheckLimit(request_.columns.size(), kColumnsMax, "properties");
  return request_.columns.size() - 1;
}

ColumnId StepBuilder::AddStored(std::string_view name, Column::Source source) {
  if (!error_.CheckLimit(name.size(), kNameBytesMax, "bytes in a name")) return kKeyColumn;
  const std::optional<FieldId> id = FindField(definition_, name);
  if (!id && name == "__key") return AddColumn({Column::Source::kKey});
  if (!id && name == "__score" && fused_score_) return *fused_score_;
  return AddColumn({.source = source,
                    .identifier = id ? definition_.fields[*id].identifier : std::string(name)});
}

ColumnId StepBuilder::AddValue(std::string_view name) {
  const std::optional<FieldId> id = FindField(definition_, name);
  if (!id || definition_.fields[*id].type != FieldType::kNumeric) return AddStoredValue(name);
  // The index has the number, so the document need not be loaded.
  return AddColumn({Column::Source::kIndexedNumber, *id});
}

ColumnId StepBuilder::AddLoaded(std::string_view name) {
  // In JSON, a NUMERIC field may hold an array, of which the index gives only the first number.
  return definition_.on_json ? AddStoredValue(name) : AddValue(name);
}

ColumnId StepBuilder::AddSortable(std::string_view name) {
  const std::optional<FieldId> id = FindField(definition_, name);
  if (!id) {
    error_.Fail("Property `", name, "` not loaded nor in schema");
    return kKeyColumn;
  }
  const Field& field = definition_.fields[*id];
  const bool has_texts = field.type == FieldType::kText || field.type == FieldType::kTag;
  return field.sortable && has_texts ? AddColumn({Column::Source::kSortText, *id}) : AddValue(name);
}

void StepBuilder::Show(std::string_view name, ColumnId column) {
  if (!error_.CheckLimit(name.size(), kNameBytesMax, "bytes in a name")) return;
  for (Property& property : request_.shown) {
    if (property.name != name) continue;
    property.column = column;
    return;
  }
  request_.shown.push_back({std::string(name), column});
  error_.CheckLimit(request_.shown.size(), kColumnsMax, "properties");
}

void StepBuilder::ShowDocument() {
  if (definition_.on_json) return Show("$", AddText("$"));
  if (!request_.all_fields) request_.all_fields = AddColumn({Column::Source::kAllFields});
}

std::optional<ColumnId> StepBuilder::FindShown(std::string_view name) const {
  for (const Property& property : request_.shown) {
    if (property.name == name) return property.column;
  }
  return std::nullopt;
}

ColumnId StepBuilder::Resolve(std::string_view name) {
  if (const std::optional<ColumnId> column = FindShown(name)) return *column;
  if (grouped_) error_.Fail("Property `", name, "` not loaded nor in pipeline");
  // After LOAD *, a name means the document's own value, and need not be in the schema.
  // The rows of FT.HYBRID have a key and a score without any LOAD.
  const bool is_loaded =
      request_.all_fields || (fused_score_ && (name == "__key" || name == "__score"));
  const ColumnId column = is_loaded ? AddValue(name) : AddSortable(name);
  Show(name, column);
  return column;
}

FuseStep& StepBuilder::Fuse(uint64_t window) {
  FuseStep step = {.score = AddColumn(), .key_size = AddColumn()};
  const SortKey text_score = {AddColumn({Column::Source::kScore}), /*descending=*/true};
  const SortKey distance = {AddColumn({Column::Source::kDistance})};
  step.text_order = {.keys = {text_score, {step.key_size}}, .end = window};
  step.vector_order = {.keys = {distance, {step.key_size}}, .end = window};
  fused_score_ = step.score;
  order_ = {{step.score, /*descending=*/true}, {step.key_size}};
  AddStep(std::move(step));
  return std::get<FuseStep>(request_.steps.back());
}

void StepBuilder::Apply(Expression expression, std::string_view name) {
  const ColumnId output = AddColumn();
  AddStep(ApplyStep{std::move(expression), output});
  Show(name, output);
}

void StepBuilder::Filter(Expression condition) {
  AddStep(FilterStep{std::move(condition)});
  open_sort_.reset();
}

void StepBuilder::Group(GroupStep step) {
  AddStep(std::move(step));
  grouped_ = true;
  order_.clear();
  open_sort_.reset();
  unlimited_sort_.reset();
  request_.shown.clear();
  request_.all_fields.reset();
}

void StepBuilder::Sort(std::vector<SortKey> keys) {
  if (open_sort_has_keys_) open_sort_.reset();  // A second SORTBY starts a new step.
  if (open_sort_) {
    // A LIMIT has opened the step. It moves to the end, because the keys may come from an APPLY
    // behind that LIMIT.
    const auto limit = request_.steps.begin() + static_cast<ptrdiff_t>(*open_sort_);
    std::rotate(limit, limit + 1, request_.steps.end());
    open_sort_ = request_.steps.size() - 1;
  } else {
    unlimited_sort_ = request_.steps.size();
  }
  order_ = std::move(keys);
  OpenSort().keys = order_;
  open_sort_has_keys_ = true;
}

void StepBuilder::Limit(uint64_t offset, uint64_t count) {
  SortStep& sort = OpenSort();
  sort.begin = offset;
  sort.end = count == 0 ? 0 : offset + count;
  unlimited_sort_.reset();
}

void StepBuilder::Finish() {
  std::vector<Step>& steps = request_.steps;
  if (unlimited_sort_) std::get<SortStep>(steps[*unlimited_sort_]).end = kDefaultRows;
  if (request_.query.has_knn()) FuseSortWithKnn();
  // The shards run the steps up to the first one that needs the rows of all shards.
  const auto needs_all_rows = [](const Step& step) {
    return !std::holds_alternative<ApplyStep>(step) && !std::holds_alternative<FilterStep>(step);
  };
  request_.merge_step = std::ranges::find_if(steps, needs_all_rows) - steps.begin();
  // Without such a step, a sort by key gives an order that does not depend on the shards.
  if (request_.merge_step == steps.size()) steps.emplace_back(SortStep());
  for (size_t i = 0; i <= request_.merge_step; ++i) MarkEarly(steps[i]);
}

void StepBuilder::AddStep(Step step) {
  request_.steps.push_back(std::move(step));
  error_.CheckLimit(request_.steps.size(), kStepsMax, "steps");
}

SortStep& StepBuilder::OpenSort() {
  if (!open_sort_) {
    open_sort_ = request_.steps.size();
    open_sort_has_keys_ = false;
    AddStep(SortStep{order_});
  }
  return std::get<SortStep>(request_.steps[*open_sort_]);
}

// A sort by distance right behind the KNN only narrows its rows. One step for both lets the shards
// send fewer rows.
void StepBuilder::FuseSortWithKnn() {
  std::vector<Step>& steps = request_.steps;
  const SortStep& nearest = std::get<SortStep>(steps[0]);
  SortStep* const next = steps.size() > 1 ? std::get_if<SortStep>(&steps[1]) : nullptr;
  if (next == nullptr || next->keys != nearest.keys) return;
  next->end = std::min(next->end, nearest.end);
  steps.erase(steps.begin());
}

void StepBuilder::MarkEarly(const Expression& expression) {
  if (expression.type == Expression::Type::kColumn)
    request_.columns[expression.column].early = true;
  for (const Expression& operand : expression.operands) MarkEarly(operand);
}

void StepBuilder::MarkEarly(const std::vector<SortKey>& keys) {
  for (const SortKey& key : keys) request_.columns[key.column].early = true;
}

void StepBuilder::MarkEarly(const Step& step) {
  if (const auto* apply = std::get_if<ApplyStep>(&step)) return MarkEarly(apply->expression);
  if (const auto* filter = std::get_if<FilterStep>(&step)) return MarkEarly(filter->condition);
  if (const auto* sort = std::get_if<SortStep>(&step)) return MarkEarly(sort->keys);
  if (std::holds_alternative<FuseStep>(step)) return;  // It reads only numbers of the index.
  const auto& group = std::get<GroupStep>(step);
  for (const ColumnId input : group.inputs) request_.columns[input].early = true;
  for (const Reducer& reducer : group.reducers) {
    request_.columns[reducer.input].early = true;
    MarkEarly(reducer.order);
  }
}

}  // namespace slotmesh::node::search
