#include "admin/import/side_watch.h"

#include <algorithm>
#include <iterator>

namespace slotmesh::admin {

absl::Status SideWatch::CatchUp(bool probes, std::set<int>* databases) {
  if (absl::Status refreshed = side_.Refresh(probes); !refreshed.ok()) return refreshed;
  std::set<std::string> current;
  absl::Status status;
  for (const CopySide::Part& part : side_.parts()) {
    current.insert(part.name());
    status.Update(CatchUpWith(part, databases));
  }
  std::erase_if(watched_, [&](const auto& entry) {
    if (current.contains(entry.first)) return false;
    MarkUnknown(entry.second.part);
    return true;
  });
  return status;
}

absl::Status SideWatch::CatchUpWith(const CopySide::Part& part, std::set<int>* databases) {
  Watched& watched = watched_[part.name()];
  if (!part.only.has_value())
    unknown_.slots |= (part.slots - watched.part.slots) | (watched.part.slots - part.slots);
  watched.part = part;
  if (watched.source == nullptr || watched.source->broken()) {
    Source::Options options = OptionsToRead(side_, part.server, env_);
    options.tracking = tracking_;
    options.only = part.only;
    absl::StatusOr<std::unique_ptr<Source>> source = Source::Open(part.server, options);
    if (!source.ok()) return source.status();
    watched.source = *std::move(source);
    MarkUnknown(part);
  }
  if (absl::Status done = Collect(watched, watched.source->ChangedUntilNow()); !done.ok())
    return done;
  const absl::StatusOr<std::vector<int>> used = watched.source->Databases();
  if (used.ok()) databases->insert(used->begin(), used->end());
  return used.status();
}

void SideWatch::Poll() {
  for (auto& [name, watched] : watched_) {
    if (watched.source == nullptr || watched.source->broken()) continue;
    Collect(watched, watched.source->Changed(absl::ZeroDuration())).IgnoreError();
  }
}

absl::Status SideWatch::Collect(Watched& watched, absl::StatusOr<KeyChanges> changes) {
  if (!changes.ok()) {
    watched.source = nullptr;
    return changes.status();
  }
  if (changes->all) MarkUnknown(watched.part);
  std::ranges::move(changes->names, std::back_inserter(names_));
  return absl::OkStatus();
}

void SideWatch::MarkUnknown(const CopySide::Part& part) {
  if (part.only.has_value()) {
    unknown_.databases.insert(*part.only);
  } else {
    unknown_.slots |= part.slots | part.arriving;
  }
}

}  // namespace slotmesh::admin
