#include "node/search/execution/document_filter.h"

#include <algorithm>
#include <utility>

#include "node/search/execution/evaluate.h"
#include "node/search/parser/request_parser.h"

namespace slotmesh::node::search {

DocumentFilter::DocumentFilter(std::shared_ptr<const Definition> definition)
    : request_(ParseIndexFilter(std::move(definition), &FindFunction)) {
  if (!request_.ok()) return;
  loader_.emplace(*request_, /*early=*/false, workspace_);
  row_.resize(request_->columns.size());
  for (ColumnId id = 0; id < row_.size(); ++id) {
    const auto is_its_number = [&](const Field& field) {
      return field.type == FieldType::kNumeric &&
             field.identifier == request_->columns[id].identifier;
    };
    if (std::ranges::any_of(request_->definition->fields, is_its_number))
      numeric_columns_.push_back(id);
  }
}

bool DocumentFilter::Accepts(const Entry& entry, UnixMillis now, Budget& budget) {
  if (!loader_) return false;
  workspace_.error = {};
  for (ColumnId id = 0; id < row_.size(); ++id) {
    if (request_->columns[id].source == Column::Source::kKey) row_[id] = Cell::Text(entry.key());
  }
  const Row row = absl::MakeSpan(row_);
  bool accepts = loader_->Load(&entry, now, row, budget) && workspace_.error.ok();
  if (accepts) {
    // A hash has only texts, and two of those would be compared alphabetically.
    for (const ColumnId id : numeric_columns_) {
      if (const std::optional<double> number = ToNumber(row[id])) row[id] = Cell::Number(*number);
    }
    accepts = RunRowStep(request_->steps[0], row, workspace_, budget) && workspace_.error.ok();
  }
  workspace_.EndRow();
  return accepts;
}

}  // namespace slotmesh::node::search
