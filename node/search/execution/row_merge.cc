#include "node/search/execution/row_merge.h"

#include <algorithm>
#include <utility>

namespace slotmesh::node::search {

RowMerge::RowMerge(absl::Span<ResultReader> readers, const SortStep& step, size_t columns)
    : step_(step), has_several_(readers.size() > 1) {
  for (ResultReader& reader : readers) {
    heads_.push_back({&reader, std::vector<Cell>(columns)});
    AdvanceLast();
  }
}

Row RowMerge::Next() {
  if (std::exchange(started_, true) && !heads_.empty()) AdvanceLast();
  if (heads_.empty()) return {};
  std::pop_heap(heads_.begin(), heads_.end(), IsLater);
  return absl::MakeSpan(heads_.back().row);
}

void RowMerge::AdvanceLast() {
  Head& head = heads_.back();
  if (!head.reader->Next(absl::MakeSpan(head.row))) return heads_.pop_back();
  if (!has_several_) return;
  head.rank.clear();
  AppendRank(&head.rank, head.row, step_.keys);
  std::push_heap(heads_.begin(), heads_.end(), IsLater);
}

}  // namespace slotmesh::node::search
