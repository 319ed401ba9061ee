#include "node/search/execution/sorter.h"

#include <algorithm>

#include "slots/base/check.h"

namespace slotmesh::node::search {

void Sorter::Add(ConstRow row, Budget&) {
  // Once the heap is full, most rows fail on their first key, without being encoded.
  if (step_.end == 0 || IsBeyondBound(row)) return;
  encoded_.clear();
  AppendRank(&encoded_, row, step_.keys);
  if (top_.full() && top_.worst().rank() <= encoded_) return;
  if (encoded_ <= step_.after) return;

  // The row takes over the memory of the one that it displaces.
  Packed packed = top_.full() ? top_.worst() : Packed();
  packed.rank_size = encoded_.size();
  for (const Cell& cell : row) {
    if (!workspace_.error.CheckLimit(encoded_.size() + cell.text.size(), kResultBytesMax,
                                     "bytes in the result"))
      return;
    AppendCell(&encoded_, cell);
  }
  if (encoded_.size() > packed.capacity) {
    // The arena never frees, so doubling bounds what the outgrown blocks waste.
    packed.capacity = std::max(encoded_.size(), 2 * packed.capacity);
    packed.bytes = static_cast<char*>(workspace_.job_arena.allocate(packed.capacity, 1));
  }
  encoded_.copy(packed.bytes, encoded_.size());
  top_.Add(packed);
  workspace_.error.CheckLimit(top_.size(), kRowsMax, "rows");
  if (!top_.full() || step_.keys.empty()) return;
  // Cells have variable sizes, so those before the first key's column are decoded too.
  std::string_view cells = top_.worst().cells();
  for (ColumnId i = 0; i <= step_.keys[0].column; ++i) CHECK(TakeCell(&cells, &bound_));
}

bool Sorter::IsBeyondBound(ConstRow row) const {
  if (bound_.is_null()) return false;
  const SortKey& key = step_.keys[0];
  const Cell& cell = row[key.column];
  if (cell.type != bound_.type) return cell.type > bound_.type;
  const Cell& low = key.descending ? cell : bound_;
  const Cell& high = key.descending ? bound_ : cell;
  return cell.is_number() ? low.number < high.number : low.text < high.text;
}

bool Sorter::Drain(Row row, Budget& budget, absl::FunctionRef<void()> visit) {
  return top_.Drain(budget, [&](const Packed& packed) {
    std::string_view cells = packed.cells();
    CHECK(TakeRow(&cells, row));
    visit();
  });
}

}  // namespace slotmesh::node::search
