#include "node/json/targets.h"

#include <algorithm>

#include "node/json/select.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::json {

absl::Status Targets::Find(View root, absl::Span<const Selector> query, int64_t* steps) {
  RETURN_IF_ERROR(Select(root, query, steps, [&](View value, Location location) {
    targets_.push_back({value, static_cast<uint32_t>(positions_.size()),
                        static_cast<uint32_t>(location.size()),
                        static_cast<uint32_t>(targets_.size())});
    for (const uint32_t position : location) positions_.push_back(position);
    matches_.push_back(0);
    return true;
  }));
  if (targets_.size() <= 1) return absl::OkStatus();
  const auto is_later = [&](const Target& a, const Target& b) {
    return LocationOf(a) > LocationOf(b);
  };
  std::reverse(targets_.begin(), targets_.end());
  if (!std::is_sorted(targets_.begin(), targets_.end(), is_later))
    std::sort(targets_.begin(), targets_.end(), is_later);
  size_t last = 0;
  for (const Target target : targets_) {
    if (LocationOf(target) != LocationOf(targets_[last])) targets_[++last] = target;
    matches_[target.match] = last;
  }
  targets_.erase(targets_.begin() + last + 1, targets_.end());
  return absl::OkStatus();
}

void Targets::KeepOutermost() {
  size_t kept = 0;
  for (const Target target : targets_) {
    const Location outer = LocationOf(target);
    while (kept > 0 && LocationOf(targets_[kept - 1]).subspan(0, outer.size()) == outer) --kept;
    targets_[kept++] = target;
  }
  if (kept < targets_.size()) targets_.erase(targets_.begin() + kept, targets_.end());
  matches_.clear();
}

// Each container changes once, and after all containers inside it.
void Targets::EraseFrom(Value& root) && {
  const auto parent = [&](const Target& target) {
    return LocationOf(target).first(target.depth - 1);
  };
  std::sort(targets_.begin(), targets_.end(), [&](const Target& a, const Target& b) {
    return a.depth != b.depth ? a.depth > b.depth : LocationOf(a) < LocationOf(b);
  });
  absl::InlinedVector<Range, 4> ranges;
  for (size_t i = 0; i < targets_.size(); ++i) {
    ranges.push_back({LocationOf(targets_[i]).back(), 1});
    if (i + 1 < targets_.size() && parent(targets_[i + 1]) == parent(targets_[i])) continue;
    Erase(root, parent(targets_[i]), ranges);
    ranges.clear();
  }
}

}  // namespace slotmesh::node::json
