#include "admin/cli/load/key_search.h"

#include <algorithm>
#include <cmath>

#include "admin/load/totals.h"

namespace slotmesh::admin {

void KeySearch::Take(const KeyReport& step) {
  total_ = step.total;
  if (!std::exchange(started_, true)) {
    if (samples_.has_value() && total_ > *samples_) {
      question_.samples = *samples_;
    } else {
      question_.cursor.emplace();
    }
    return;
  }
  seen_ += step.seen;
  for (const KeyLoad& row : step.rows) {
    const auto [known, is_new] = rows_.emplace(IdentityOfRow(row), row);
    if (!is_new && question_.depth > 0) AddSize(row, &known->second);
  }
  if (rows_.size() > rows_max_) DropSmallerHalf();
  if (sampled()) {
    question_.samples -= std::min(question_.samples, step.seen);
    done_ = question_.samples == 0 || step.seen == 0;
  } else {
    done_ = !step.next.has_value();
    if (!done_) question_.cursor = step.next;
  }
}

void KeySearch::DropSmallerHalf() {
  std::vector<KeyLoad> rows;
  for (auto& [identity, row] : std::exchange(rows_, {})) rows.push_back(std::move(row));
  KeepGreatest(rows.size(), &KeyLoad::bytes, &rows);
  for (const KeyLoad& row : rows) {
    if (rows_.size() < rows_max_ / 2) {
      rows_.emplace(IdentityOfRow(row), row);
    } else {
      AddSize(row, &rest_);
    }
  }
}

KeyLoad KeySearch::Scaled(KeyLoad row) const {
  if (!sampled() || question_.depth == 0 || seen_ == 0) return row;
  const double factor = static_cast<double>(total_) / static_cast<double>(seen_);
  row.keys = std::llround(factor * static_cast<double>(row.keys));
  row.bytes = std::llround(factor * static_cast<double>(row.bytes));
  return row;
}

std::vector<KeyLoad> KeySearch::Rows() const {
  std::vector<KeyLoad> rows;
  rows.reserve(rows_.size());
  for (const auto& [identity, row] : rows_) rows.push_back(Scaled(row));
  return rows;
}

}  // namespace slotmesh::admin
