#include "node/search/execution/grouper.h"

#include <optional>

#include "node/data/hash.h"
#include "node/search/execution/shard_result.h"

namespace slotmesh::node::search {
namespace {

constexpr int64_t kPartialNanos = 200;

}  // namespace

Grouper::Grouper(const GroupStep& step, Workspace& workspace)
    : step_(step),
      workspace_(workspace),
      groups_(*workspace.job_arena.New<Groups>(&workspace.job_arena)),
      recent_(kRecentGroups) {}

void Grouper::Add(ConstRow row, Budget& budget) {
  values_.clear();
  groups_of_row_ = 0;
  AddFrom(0, row, budget);
}

void Grouper::AddFrom(size_t input, ConstRow row, Budget& budget) {
  if (input == step_.inputs.size()) {
    workspace_.error.CheckLimit(++groups_of_row_, kGroupsOfRowMax, "groups of one row");
    for (Accumulator* accumulator : GroupOf(values_)) accumulator->AddRow(row);
    budget.Spend(kPartialNanos * (1 + std::ssize(step_.reducers)));
    return;
  }
  const size_t start = values_.size();
  const Cell& cell = row[step_.inputs[input]];
  // A list puts the row into a group for each element. An empty one counts as null, so that the row
  // is not lost.
  const bool is_empty_list = cell.is_list() && cell.text.empty();
  ForEachElement(is_empty_list ? Cell() : cell, [&](const Cell& element) {
    if (!workspace_.error.ok()) return;
    AppendCell(&values_, element);
    workspace_.error.CheckLimit(values_.size(), kComputedBytesMax, "bytes in a group's values");
    AddFrom(input + 1, row, budget);
    values_.erase(start);
  });
}

bool Grouper::Drain(Row row, Budget& budget, absl::FunctionRef<void()> visit) {
  while (!groups_.empty()) {
    // Each iteration does one small step of a reducer, or passes on a group whose reducers are
    // done.
    const auto& [values, group] = *groups_.begin();
    if (next_reducer_ == group.size()) {
      row[kKeyColumn] = Cell::Text(values);
      std::string_view rest = values;
      for (const ColumnId output : step_.outputs) {
        if (!TakeCell(&rest, &row[output])) workspace_.error.Fail(kMalformedResult);
      }
      visit();
      DropFirstGroup();
    } else if (const std::optional<Cell> result = group[next_reducer_]->Finish()) {
      row[step_.reducers[next_reducer_].output] = *result;
      ++next_reducer_;
    }
    if (!budget.Spend(kPartialNanos)) return false;
  }
  return true;
}

bool Grouper::DrainRecords(Budget& budget, absl::FunctionRef<void(ConstRow)> visit) {
  while (!groups_.empty()) {
    auto& [values, group] = *groups_.begin();
    if (open_ == nullptr) {
      open_ = &group;
      visit({Cell(), Cell::Text(values), Cell()});
    } else if (next_reducer_ == group.size()) {
      DropFirstGroup();
    } else if (const std::optional<Accumulator::Partial> partial = group[next_reducer_]->Take()) {
      visit({Cell::Count(next_reducer_), partial->value, Cell::Number(partial->rows)});
    } else {
      ++next_reducer_;
    }
    if (!budget.Spend(kPartialNanos)) return false;
  }
  return true;
}

bool Grouper::AddRecord(const Record& record) {
  const auto& [reducer, value, rows] = record;
  if (reducer.is_null()) {
    open_ = &GroupOf(value.text);
    return true;
  }
  const std::optional<uint64_t> position = ToCount(reducer);
  if (open_ == nullptr || !position || *position >= open_->size() || !ToCount(rows)) return false;
  (*open_)[*position]->Add({value, rows.number});
  return true;
}

Grouper::Group& Grouper::GroupOf(std::string_view values) {
  Groups::value_type*& recent = recent_[HashBytes(values, /*seed=*/0) % kRecentGroups];
  if (recent == nullptr || recent->first != values) recent = &FindOrAdd(values);
  return recent->second;
}

Grouper::Groups::value_type& Grouper::FindOrAdd(std::string_view values) {
  auto at = groups_.lower_bound(values);
  if (at != groups_.end() && at->first == values) return *at;
  at = groups_.try_emplace(at, workspace_.job_arena.Copy(values));
  Group& group = at->second;
  workspace_.error.CheckLimit(groups_.size(), kRowsMax, "groups");
  group.reserve(step_.reducers.size());
  for (const Reducer& reducer : step_.reducers)
    group.push_back(Accumulator::New(reducer, workspace_));
  return *at;
}

void Grouper::DropFirstGroup() {
  groups_.erase(groups_.begin());
  open_ = nullptr;
  next_reducer_ = 0;
}

}  // namespace slotmesh::node::search
