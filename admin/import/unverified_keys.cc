#include "admin/import/unverified_keys.h"

#include <utility>

namespace slotmesh::admin {

void UnverifiedKeys::OnSourceChange(const std::string& name, absl::Time now) {
  entries_[name] = {now};
}

void UnverifiedKeys::OnDestinationChange(const std::string& name, absl::Time now) {
  // The copy itself causes most of these changes, so an existing entry keeps its time.
  Entry& entry = entries_.try_emplace(name, Entry{now}).first->second;
  if (entry.state == State::kDiffers) entry.state = State::kUndecided;
}

void UnverifiedKeys::OnCompared(const ComparedKey& key, bool was_due, absl::Time now) {
  if (key.large) large_.insert(key.name);
  if (key.stream) streams_.insert(key.name);
  if (!IsDifference(key.match)) return;
  // Tracking reports no change of a stream's groups, so only the cut-over copies them reliably.
  if (key.match == KeyMatch::kOtherGroups && !copy_ended_) return;
  // A key that turns out to be large was taken as due by the progress of the small keys.
  const bool caught_up = was_due && (!key.large || due_as_large_.contains(key.name));
  // An existing entry records a change during the comparison, which outdates this result.
  entries_.try_emplace(key.name, Entry{now, caught_up ? State::kDiffers : State::kUndecided});
}

std::vector<std::string> UnverifiedKeys::TakeDue(const CopiedUntil& copied) {
  std::vector<std::string> names;
  for (const auto& [name, entry] : entries_) {
    const absl::Time until = large_.contains(name) ? copied.large_keys : copied.small_keys;
    if (entry.state != State::kDiffers && entry.since < until) names.push_back(name);
  }
  // OnCompared() adds a key to these sets again if it is still large or a stream.
  due_as_large_.clear();
  for (const std::string& name : names) {
    entries_.erase(name);
    streams_.erase(name);
    if (large_.erase(name) > 0) due_as_large_.insert(name);
  }
  return names;
}

std::vector<std::string> UnverifiedKeys::TakeAll() {
  std::vector<std::string> names;
  for (const auto& [name, entry] : std::exchange(entries_, {})) names.push_back(name);
  return names;
}

void UnverifiedKeys::OnCopyEnded(absl::Time now) {
  copy_ended_ = true;
  for (const std::string& name : streams_) OnSourceChange(name, now);
}

UnverifiedKeys::Summary UnverifiedKeys::Summarise() const {
  Summary summary{.all = entries_.size()};
  for (const auto& [name, entry] : entries_) {
    if (entry.state == State::kUndecided) ++summary.undecided;
    if (entry.state != State::kDiffers) continue;
    if (summary.differing == 0) summary.example = name;
    ++summary.differing;
  }
  return summary;
}

}  // namespace slotmesh::admin
