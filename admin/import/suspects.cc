#include "admin/import/suspects.h"

#include <utility>

namespace slotmesh::admin {

void Suspects::OnSourceChange(const std::string& name, absl::Time now) { suspects_[name] = {now}; }

void Suspects::OnDestinationChange(const std::string& name, absl::Time now) {
  Suspect& suspect = suspects_.try_emplace(name, Suspect{now}).first->second;
  if (suspect.state == State::kDiffers) suspect.state = State::kUndecided;
}

void Suspects::OnCompared(const ComparedKey& key, bool was_due, absl::Time now) {
  if (key.large) large_.insert(key.name);
  if (key.stream) streams_.insert(key.name);
  if (!IsDifference(key.match) || (key.match == KeyMatch::kOtherGroups && !copy_ended_)) return;
  const bool caught_up = was_due && (!key.large || due_as_large_.contains(key.name));
  suspects_.try_emplace(key.name, Suspect{now, caught_up ? State::kDiffers : State::kUndecided});
}

std::vector<std::string> Suspects::TakeDue(const CopiedUntil& copied) {
  std::vector<std::string> names;
  for (const auto& [name, suspect] : suspects_) {
    const absl::Time until = large_.contains(name) ? copied.large_keys : copied.small_keys;
    if (suspect.state != State::kDiffers && suspect.since < until) names.push_back(name);
  }
  due_as_large_.clear();
  for (const std::string& name : names) {
    suspects_.erase(name);
    streams_.erase(name);
    if (large_.erase(name) > 0) due_as_large_.insert(name);
  }
  return names;
}

std::vector<std::string> Suspects::TakeAll() {
  std::vector<std::string> names;
  for (const auto& [name, suspect] : std::exchange(suspects_, {})) names.push_back(name);
  return names;
}

void Suspects::OnCopyEnded(absl::Time now) {
  copy_ended_ = true;
  for (const std::string& name : streams_) OnSourceChange(name, now);
}

Suspects::Summary Suspects::Summarise() const {
  Summary summary{.all = suspects_.size()};
  for (const auto& [name, suspect] : suspects_) {
    if (suspect.state == State::kUndecided) ++summary.undecided;
    if (suspect.state == State::kDiffers && ++summary.differing == 1) summary.example = name;
  }
  return summary;
}

}  // namespace slotmesh::admin
