#include "functions/library_echoes.h"

#include <algorithm>
#include <utility>

namespace slotmesh::functions {
namespace {

using Libraries = std::map<std::string, slots::LibraryDigest>;

Libraries LibrariesOf(const ledger::View& view) {
  Libraries libraries;
  for (const ledger::LibraryRecord& record : view.libraries) {
    libraries.emplace(record.declared.name, record.declared.digest);
  }
  return libraries;
}

bool IsFulfilled(const LibraryRequest& request, const ledger::View& view) {
  const Libraries there = LibrariesOf(view);
  if (request.flush) return there == request.libraries;
  return std::all_of(request.libraries.begin(), request.libraries.end(), [&](const auto& wanted) {
    const auto found = there.find(wanted.first);
    return found == there.end() ? wanted.second.is_zero() : found->second == wanted.second;
  });
}

}  // namespace

// Libraries that came with one change have one version. Several changes may have happened between
// the two states: those that removed libraries count as one.
void LibraryEchoes::Note(const ledger::View& before, const ledger::View& after, int64_t now_ms) {
  const auto add = [&](Change change) {
    change.at_ms = now_ms;
    changes_.push_back(std::move(change));
  };
  std::map<uint64_t, Change> made;
  for (const ledger::LibraryRecord& record : after.libraries) {
    const ledger::LibraryRecord* old = before.FindLibrary(record.declared.name);
    if (old != nullptr && old->version == record.version) continue;
    made[record.version].made.libraries.emplace(record.declared.name, record.declared.digest);
  }
  Change removed;
  for (const ledger::LibraryRecord& record : before.libraries) {
    if (after.FindLibrary(record.declared.name) != nullptr) continue;
    removed.made.libraries.emplace(record.declared.name, slots::LibraryDigest());
  }
  removed.made.flush = after.libraries.empty();
  if (!removed.made.libraries.empty()) add(std::move(removed));
  // A RESTORE may have replaced all that there was.
  for (auto& [version, change] : made) {
    change.made.flush = change.made.libraries.size() == after.libraries.size();
    add(std::move(change));
  }
  while (!changes_.empty() &&
         (changes_.size() > kChangesMax || now_ms - changes_.front().at_ms >= kMillis)) {
    changes_.pop_front();
  }
}

bool LibraryEchoes::Matches(const Change& change, const LibraryRequest& request) {
  const Libraries& made = change.made.libraries;
  if (request.flush) {
    return change.made.flush &&
           (request.libraries.empty() ? made.begin()->second.is_zero() : made == request.libraries);
  }
  return !request.libraries.empty() &&
         std::all_of(request.libraries.begin(), request.libraries.end(), [&](const auto& wanted) {
           const auto found = made.find(wanted.first);
           return found != made.end() && found->second == wanted.second;
         });
}

bool LibraryEchoes::Knows(const LibraryRequest& request, int64_t now_ms) const {
  return std::any_of(changes_.begin(), changes_.end(), [&](const Change& change) {
    return now_ms - change.at_ms < kMillis && Matches(change, request);
  });
}

LibraryEchoes::Answer LibraryEchoes::Take(const LibraryRequest& request, const ledger::View& view,
                                          int64_t now_ms) {
  const auto found = std::find_if(changes_.begin(), changes_.end(), [&](const Change& change) {
    return now_ms - change.at_ms < kMillis && Matches(change, request);
  });
  if (found == changes_.end()) return Answer::kNew;
  if (request.flush) {
    found->made.libraries.clear();
  } else {
    for (const auto& [name, digest] : request.libraries) found->made.libraries.erase(name);
  }
  if (found->made.libraries.empty()) changes_.erase(found);
  return IsFulfilled(request, view) ? Answer::kDone : Answer::kOvertaken;
}

}  // namespace slotmesh::functions
