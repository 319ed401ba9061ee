#include "admin/cli/load/key_search.h"

#include <algorithm>

#include "admin/load/totals.h"

namespace slotmesh::admin {

void KeySearch::Start() {
  if (!samples_.has_value() || total_ <= *samples_) {
    question_.cursor.emplace();
    return;
  }
  if (question_.depth > 0) {
    // A node reports each pick if it is asked for as many biggest keys as samples.
    prefix_sample_.emplace(question_.separators, std::exchange(question_.depth, 0), rows_max_);
    question_.biggest = kReportedRowsMax;
  }
  question_.samples = std::min<uint64_t>(*samples_, kReportedRowsMax);
}

void KeySearch::Add(const KeyLoad& row) {
  if (prefix_sample_.has_value()) return prefix_sample_->Add(row);
  const auto [known, is_new] = rows_.emplace(IdentityOfRow(row), row);
  if (!is_new && question_.depth > 0) AddSize(row, &known->second);
}

void KeySearch::Take(const KeyReport& step) {
  total_ = step.total;
  if (!std::exchange(started_, true)) return Start();
  seen_ += step.seen;
  for (const KeyLoad& row : step.rows) Add(row);
  if (rows_.size() > rows_max_) DropSmallerHalf();
  if (sampled()) {
    question_.samples = std::min(question_.samples, planned() - std::min(planned(), seen_));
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

KeyLoad KeySearch::Rest() const {
  return prefix_sample_.has_value() ? prefix_sample_->ScaleTo(total_).rest : rest_;
}

std::vector<KeyLoad> KeySearch::Rows() const {
  if (prefix_sample_.has_value()) return prefix_sample_->ScaleTo(total_).rows;
  std::vector<KeyLoad> rows;
  rows.reserve(rows_.size());
  for (const auto& [identity, row] : rows_) rows.push_back(row);
  return rows;
}

}  // namespace slotmesh::admin
