#include "node/cluster/shared/shared_indexes.h"

#include <algorithm>
#include <utility>

#include "node/persist/index_notes.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

// The records that turn `from` into `to`. An absent one is to be erased.
std::map<std::string, std::optional<IndexRecord>> IndexPatch(const DatabaseIndexes& from,
                                                             const DatabaseIndexes& to) {
  std::map<std::string, std::optional<IndexRecord>> patch;
  for (const auto& [name, record] : from) {
    if (!to.contains(name)) patch[name] = std::nullopt;
  }
  for (const auto& [name, record] : to) {
    const auto old = from.find(name);
    if (old == from.end() || old->second != record) patch[name] = record;
  }
  return patch;
}

bool HaveSameDatabases(const ledger::View* a, const ledger::View* b) {
  return a == b || (a != nullptr && b != nullptr && a->databases == b->databases);
}

bool HaveSameIndexes(const SharedConfig& a, const SharedConfig& b) {
  return &a == &b ||
         DifferingKeys(a.OfKind(ConfigKind::kIndex), b.OfKind(ConfigKind::kIndex)).empty();
}

}  // namespace

const slots::WholeDatabase* SharedIndexes::FindWhole(int database) const {
  if (view_ == nullptr || !slots::IsWholeSlot(database)) return nullptr;
  return view_->FindDatabase(static_cast<slots::Slot>(database));
}

// The name of a user has no space.
ConfigKey SharedIndexes::KeyOf(int database, const std::string& name) const {
  const slots::WholeDatabase* const whole = FindWhole(database);
  const std::string known_as =
      whole == nullptr ? "" : StrCat(",", whole->name.number, ",", whole->name.user);
  return {ConfigKind::kIndex, StrCat(database, known_as, " ", name)};
}

std::map<int, DatabaseIndexes> SharedIndexes::ReadRecords() {
  std::map<int, DatabaseIndexes> databases;
  orphans_.clear();
  for (const auto& record : config_->OfKind(ConfigKind::kIndex)) {
    const std::optional<StoredIndex> index = DecodeIndex(record->value);
    if (!index.has_value()) continue;  // A later release has written it.
    if (view_ == nullptr || record->key == KeyOf(index->database, index->name())) {
      databases[index->database][index->name()] = index->record;
    } else {
      orphans_.push_back(record->key);
    }
  }
  return databases;
}

void SharedIndexes::Follow(const ClusterPicture& picture, int64_t now_ns) {
  while (!recent_.empty() && recent_.front().until_ns <= now_ns) recent_.pop_front();
  const auto config = std::exchange(config_, picture.config.stored);
  const auto view =
      std::exchange(view_, picture.decided->members.empty() ? nullptr : picture.decided);
  if (config != nullptr && HaveSameIndexes(*config, *config_) &&
      HaveSameDatabases(view.get(), view_.get())) {
    return;
  }
  std::map<int, DatabaseIndexes> databases = ReadRecords();
  for (const auto& [database, indexes] : records_.all()) databases.try_emplace(database);
  const int64_t until_ns = now_ns + int64_t{kRepeatedEditMillis} * kNanosPerMilli;
  for (auto& [database, indexes] : databases) {
    if (indexes == records_.In(database)) continue;
    if (view != nullptr && !slots::IsWholeSlot(database)) {
      if (recent_.size() == kRecentChangesMax) recent_.pop_front();
      recent_.push_back({database, IndexPatch(indexes, records_.In(database)), until_ns});
    }
    records_.Replace(database, std::move(indexes));
  }
}

bool SharedIndexes::TakeRepetition(int database, const IndexEdit& edit) {
  const DatabaseIndexes& current = records_.In(database);
  const auto is_repeated = [&](const RecentChange& change) {
    if (change.database != database) return false;
    DatabaseIndexes replayed = current;
    for (const auto& [name, record] : change.before) {
      replayed.erase(name);
      if (record.has_value()) replayed[name] = *record;
    }
    return edit(replayed).ok() && replayed == current;
  };
  return std::erase_if(recent_, is_repeated) > 0;
}

absl::Status SharedIndexes::CheckUserBytes(int database, const DatabaseIndexes& edited) const {
  const slots::WholeDatabase* const whole = FindWhole(database);
  size_t bytes = IndexBytes(edited);
  if (whole == nullptr || whole->name.user.empty() || bytes <= IndexBytes(records_.In(database)))
    return absl::OkStatus();
  for (const slots::WholeDatabase& other : view_->databases) {
    if (&other != whole && other.name.user == whole->name.user)
      bytes += IndexBytes(records_.In(other.slot));
  }
  if (bytes <= kUserBytesMax) return absl::OkStatus();
  return absl::ResourceExhaustedError(
      StrCat("The definitions of a user's own indexes take at most ", kUserBytesMax >> 10, " KiB"));
}

absl::StatusOr<PlannedChange> SharedIndexes::Plan(int database, const IndexEdit& edit) {
  if (slots::IsWholeSlot(database) && FindWhole(database) == nullptr)
    return absl::FailedPreconditionError("The database does not exist any more");
  PlannedChange planned{.change = {.parent = config_->digest(), .erased = orphans_}};
  const absl::StatusOr<DatabaseIndexes> edited = records_.Edited(database, edit);
  if (!edited.ok()) {
    if (!TakeRepetition(database, edit)) return edited.status();
    return planned;
  }
  RETURN_IF_ERROR(CheckUserBytes(database, *edited));
  for (const auto& [name, record] : IndexPatch(records_.In(database), *edited)) {
    if (record.has_value()) {
      planned.change.written.push_back({KeyOf(database, name), EncodeIndex({database, *record})});
    } else {
      planned.change.erased.push_back(KeyOf(database, name));
    }
  }
  RETURN_IF_ERROR(CheckConfigSize(*config_, planned.change));
  return planned;
}

}  // namespace slotmesh::node
