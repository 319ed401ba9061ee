#include "node/search/execution/exact_sum.h"

#include <cmath>
#include <utility>

namespace slotmesh::node::search {

void ExactSum::Add(double term) {
  size_t kept = 0;
  for (double part : parts_) {
    if (std::abs(term) < std::abs(part)) std::swap(term, part);
    const double sum = term + part;
    const double lost = part - (sum - term);
    if (lost != 0) parts_[kept++] = lost;
    term = sum;
  }
  parts_.resize(std::isfinite(term) ? kept + 1 : 1);
  parts_.back() = term;
}

double ExactSum::Rounded() const {
  double sum = 0;
  double lost = 0;
  size_t left = parts_.size();
  while (left > 0 && lost == 0) {
    const double before = sum;
    sum += parts_[--left];
    lost = parts_[left] - (sum - before);
  }
  // If the last addition fell halfway between two doubles, the next part decides.
  if (left > 0 && (lost < 0) == (parts_[left - 1] < 0)) {
    const double neighbour = sum + 2 * lost;
    if (neighbour - sum == 2 * lost) return neighbour;
  }
  return sum;
}

std::optional<double> ExactSum::TakePart() {
  if (parts_.empty()) return std::nullopt;
  const double part = parts_.back();
  parts_.pop_back();
  return part;
}

}  // namespace slotmesh::node::search
