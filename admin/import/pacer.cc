#include "admin/import/pacer.h"

#include <algorithm>

namespace slotmesh::admin {

void Pacer::OnCopied(absl::Time now, int database, const std::string& name, size_t bytes,
                     Cost cost) {
  // A name stays paced while its key is large in any database.
  if (bytes < kLargeKeyBytes) {
    const auto known = large_.find(name);
    if (known == large_.end()) return;
    known->second.copy_times.erase(database);
    if (known->second.copy_times.empty()) large_.erase(known);
    return;
  }
  LargeKey& key = large_[name];
  key.copy_times[database] = cost.copy;
  key.due = now + kWaitFactor * cost.dump;
  // The first copy of a key is not charged, or the full copy would delay all later changes.
  if (key.busy) budget_free_at_ = std::max(budget_free_at_, now) + kWaitFactor * cost.dump;
}

bool Pacer::Defer(const std::string& name, absl::Time since) {
  const auto known = large_.find(name);
  if (known == large_.end()) return false;
  known->second.busy = true;
  // A key that waits already keeps its place, and the time of its oldest change.
  if (changed_since_.emplace(name, since).second) queue_.emplace(known->second.due, name);
  return true;
}

absl::Time Pacer::NextDue() const {
  return queue_.empty() ? absl::InfiniteFuture() : std::max(queue_.begin()->first, budget_free_at_);
}

std::optional<std::string> Pacer::TakeDue(absl::Time now) {
  if (now < NextDue()) return std::nullopt;
  std::string name = queue_.begin()->second;
  queue_.erase(queue_.begin());
  changed_since_.erase(name);
  return name;
}

std::vector<std::string> Pacer::TakeAll() {
  std::vector<std::string> names;
  for (const auto& [due, name] : std::exchange(queue_, {})) names.push_back(name);
  changed_since_.clear();
  return names;
}

absl::Time Pacer::OldestChange() const {
  absl::Time oldest = absl::InfiniteFuture();
  for (const auto& [name, since] : changed_since_) oldest = std::min(oldest, since);
  return oldest;
}

absl::Duration Pacer::WaitingCost() const {
  absl::Duration cost;
  for (const auto& [due, name] : queue_) {
    const auto known = large_.find(name);
    if (known == large_.end()) continue;
    for (const auto& [database, time] : known->second.copy_times) cost += time;
  }
  return cost;
}

}  // namespace slotmesh::admin
