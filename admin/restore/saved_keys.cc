#include "admin/restore/saved_keys.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/restore/large_value.h"
#include "admin/session/advice.h"
#include "node/resp/glob.h"
#include "node/types/hash.h"
#include "slots/base/status_macros.h"
#include "slots/hash_slot.h"
#include "slots/tenant_libraries.h"

namespace slotmesh::admin {

absl::StatusOr<SavedData> FindRdbFiles(const std::vector<std::string>& paths) {
  SavedData data;
  for (const std::string& path : paths) {
    std::error_code error;
    if (!std::filesystem::is_directory(path, error)) {
      data.files.push_back({path});
      continue;
    }
    std::set<std::string> files;
    for (std::filesystem::directory_iterator entry(path, error), end; !error && entry != end;
         entry.increment(error)) {
      if (entry->path().extension() == ".rdb") files.insert(entry->path().string());
    }
    if (error || files.empty()) {
      return absl::InvalidArgumentError(absl::StrCat(
          path, ": ", error ? error.message() : "it has no backup, and no file named *.rdb"));
    }
    for (const std::string& file : files) data.files.push_back({file});
  }
  return data;
}

bool KeyChoice::Includes(const slots::DatabaseName& name, bool is_whole) const {
  if (!(is_whole ? whole : ordinary)) return false;
  if (!database.has_value()) return user.empty() || name.user == user;
  return name == slots::DatabaseName{user, static_cast<uint32_t>(*database)};
}

node::UnixMillis ExpiryShift::Shifted(node::UnixMillis deadline) const {
  node::UnixMillis shifted = 0;
  if (deadline == node::kNoExpiry || __builtin_add_overflow(deadline, by_ms_, &shifted)) {
    return deadline;
  }
  return std::max<node::UnixMillis>(shifted, 1);  // To RESTORE, 0 means no deadline.
}

void ExpiryShift::Apply(node::Entry& entry) const {
  if (by_ms_ == 0) return;
  // An entry that has a deadline keeps its address.
  if (entry.has_expiry()) node::Entry::WithExpiry(&entry, Shifted(entry.expiry()));
  if (entry.kind() != node::ValueKind::kHash || entry.PartsDue() == node::kNoExpiry) return;
  if (EncodedValue* const large = LargeValue::In(entry))
    return large->set_deadline_shift([*this](int64_t deadline) { return Shifted(deadline); });
  auto& hash = static_cast<node::Hash&>(*entry.object());
  const node::FieldClock clock{.now = saved_ms_ + by_ms_, .hide_expired = false};
  // The fields are collected first, because SetExpiry() may restructure the hash.
  std::vector<std::pair<std::string, node::UnixMillis>> fields;
  hash.ForEach(clock, [&fields](const node::Hash::Pair& pair) {
    if (pair.expiry != node::kNoExpiry) fields.emplace_back(pair.field, pair.expiry);
  });
  for (const auto& [field, deadline] : fields) {
    hash.SetExpiry(field, Shifted(deadline), clock, node::TypeSettings());
  }
}

absl::Status SavedKeys::Add(const SavedFile& file, const backup::ClusterRecord& record,
                            int64_t now_ms) {
  ASSIGN_OR_RETURN(RdbSource source, RdbSource::Open(file.path, RdbSource::Modules::kKeepOpaque));
  if (file.origin.has_value()) {
    // slotmesh has written this file, and the repository has checked each of its objects.
    source.set_trusted();
    source.set_skips_large_values();
  }
  ASSIGN_OR_RETURN(RdbNotes notes, source.ReadHead());
  if (file.origin.has_value()) {
    // A scratch node may have written the file. It knows neither the moment nor the cluster's map.
    notes.saved_ms = file.origin->ms;
    notes.whole_databases = file.origin->state.databases;
    std::erase_if(notes.whole_databases,
                  [&](const auto& one) { return !file.origin->slots.Contains(one.slot); });
  }
  // The log of a shard lacks the changes of indexes.
  if (file.origin.has_value() && file.origin->state.clustered) {
    notes.indexes.clear();
    for (const std::string& stored : record.indexes) notes.AddIndex(stored);
  }
  if (choice_.shifts_expiries && !notes.saved_ms.has_value()) {
    return absl::FailedPreconditionError(absl::StrCat(
        file.path, " does not say when it was saved, so its expiries cannot be shifted"));
  }
  const ExpiryShift shift(choice_.shifts_expiries ? notes.saved_ms.value_or(0) : now_ms, now_ms);
  files_.push_back({file.origin, std::move(source), std::move(notes), shift});
  return absl::OkStatus();
}

absl::StatusOr<SavedKeys> SavedKeys::Open(const SavedData& data, const KeyChoice& choice,
                                          int64_t now_ms) {
  SavedKeys keys(choice);
  // Overlays come first, so that a pass knows their keys when it meets the older values.
  for (const bool overlays : {true, false}) {
    for (const SavedFile& file : data.files) {
      if ((file.origin.has_value() && file.origin->overlay) != overlays) continue;
      RETURN_IF_ERROR(keys.Add(file, data.record, now_ms));
    }
  }
  keys.AddNamespaces(data.record);
  return keys;
}

// The record can lack a user that has a database and is not isolated.
void SavedKeys::AddNamespaces(const backup::ClusterRecord& record) {
  namespaces_ = record.namespaces;
  std::map<std::pair<std::string, uint32_t>, slots::DatabaseLimit> limits;
  for (const File& file : files_) {
    for (const slots::WholeDatabase& one : file.notes.whole_databases)
      limits.try_emplace({one.name.user, one.name.number}, one.limit);
  }
  // A user's new databases get the limit of its database with the lowest number.
  for (const auto& [name, limit] : limits) {
    const std::string& user = name.first;
    const bool known = std::ranges::contains(namespaces_, user, &slots::UserNamespace::user);
    if (!known && !user.empty()) namespaces_.push_back({.user = user, .limit = limit});
  }
}

bool SavedKeys::Matches(std::string_view key) const {
  return choice_.patterns.empty() ||
         std::ranges::any_of(choice_.patterns, [key](const std::string& pattern) {
           return node::GlobMatches(pattern, key);
         });
}

std::optional<SavedKeys::Key> SavedKeys::Choose(File& file, int database,
                                                const node::Entry& entry) const {
  const std::vector<slots::WholeDatabase>& records = file.notes.whole_databases;
  const auto record = slots::IsWholeSlot(database)
                          ? std::ranges::find(records, database, &slots::WholeDatabase::slot)
                          : records.end();
  const slots::WholeDatabase* const whole = record == records.end() ? nullptr : &*record;
  const slots::Slot slot = whole != nullptr ? whole->slot : slots::HashSlot(entry.key());
  // A file may also have keys of slots that were leaving or arriving. Another file supplies those.
  if (file.origin.has_value() && file.origin->state.clustered) {
    const bool foreign_database = whole == nullptr && slots::IsWholeSlot(database);
    if (foreign_database || !file.origin->slots.Contains(slot)) return std::nullopt;
  }
  const slots::DatabaseName ordinary{.number = static_cast<uint32_t>(database)};
  const slots::DatabaseName& name = whole != nullptr ? whole->name : ordinary;
  if (!choice_.Includes(name, whole != nullptr) || !Matches(entry.key())) return std::nullopt;
  if (choice_.hash_slots.has_value() && !choice_.hash_slots->Contains(slot)) return std::nullopt;
  file.slots.Add(slot);
  return Key{file, static_cast<int>(name.number), whole, entry,
             whole == nullptr ? std::optional(slot) : std::nullopt};
}

// Shards are saved at different moments, so a slot that moved in between is in two files.
absl::Status SavedKeys::CheckApart(const File& file) const {
  if (file.origin.has_value()) return absl::OkStatus();  // A backup says which file counts.
  for (const File* earlier = files_.data(); earlier != &file; ++earlier) {
    const slots::SlotSet both = earlier->slots & file.slots;
    if (both.empty()) continue;
    return WithAdvice(
        absl::FailedPreconditionError(absl::StrCat(earlier->source.path(), " and ",
                                                   file.source.path(), " both have keys of slot ",
                                                   both.Ranges().front().first)),
        "Give one file for each shard. To merge these, restore the older one, and then the newer "
        "one with --replace.");
  }
  return absl::OkStatus();
}

absl::Status SavedKeys::ForEach(Visit visit) {
  std::set<std::pair<int, std::string>> overlaid;
  expired_ = 0;
  for (File& file : files_) {
    absl::StatusOr<RdbNotes> notes = file.source.Read([&](int database, node::Entry& entry) {
      const std::optional<Key> key = Choose(file, database, entry);
      if (!key.has_value()) return absl::OkStatus();
      if (!overlaid.empty() && overlaid.contains({database, std::string(entry.key())}))
        return absl::OkStatus();
      // This precedes the expiry, because even an expired key hides its older value.
      if (file.is_overlay()) overlaid.emplace(database, entry.key());
      if (file.shift.IsExpired(entry)) {
        ++expired_;
        return absl::OkStatus();
      }
      file.shift.Apply(entry);
      return visit(*key);
    });
    RETURN_IF_ERROR(notes.status());
    file.source.set_trusted();  // This pass has verified the checksum.
    file.notes.module_records = std::move(notes->module_records);
    file.notes.warnings = std::move(notes->warnings);
    RETURN_IF_ERROR(CheckApart(file));
  }
  return absl::OkStatus();
}

bool SavedKeys::HasChosenDatabase() const {
  return std::ranges::any_of(files_, [this](const File& file) {
    return std::ranges::any_of(file.notes.whole_databases, [this](const slots::WholeDatabase& one) {
      return choice_.Includes(one.name);
    });
  });
}

std::vector<SavedDatabase> SavedKeys::ChosenDatabases() const {
  std::vector<SavedDatabase> chosen;
  for (size_t i = 0; i < files_.size(); ++i) {
    const File& file = files_[i];
    for (const slots::WholeDatabase& database : file.notes.whole_databases) {
      const bool matched = !choice_.chooses_keys() || file.slots.Contains(database.slot);
      const bool known = std::ranges::contains(chosen, database.name, &slots::WholeDatabase::name);
      if (matched && !known && choice_.Includes(database.name)) chosen.push_back({database, i});
    }
  }
  return chosen;
}

std::vector<SavedKeys::Index> SavedKeys::ChosenIndexes() const {
  std::vector<Index> chosen;
  if (choice_.chooses_keys()) return chosen;
  std::set<std::pair<int, std::string>> known;
  for (const File& file : files_) {
    const std::vector<slots::WholeDatabase>& records = file.notes.whole_databases;
    for (const node::StoredIndex& index : file.notes.indexes) {
      const auto record = std::ranges::find(records, index.database, &slots::WholeDatabase::slot);
      const slots::WholeDatabase* const whole = record == records.end() ? nullptr : &*record;
      if (whole == nullptr && slots::IsWholeSlot(index.database)) continue;  // Another shard's.
      const slots::DatabaseName ordinary{.number = static_cast<uint32_t>(index.database)};
      const slots::DatabaseName& name = whole != nullptr ? whole->name : ordinary;
      if (choice_.Includes(name, whole != nullptr) &&
          known.emplace(index.database, index.name()).second)
        chosen.push_back({{static_cast<int>(name.number), index.record}, whole});
    }
  }
  return chosen;
}

LibraryTexts SavedKeys::ChosenLibraries() const {
  LibraryTexts libraries;
  if (choice_.chooses_keys() || choice_.database.has_value()) return libraries;
  const std::string prefix = slots::LibraryPrefixFor(choice_.user);
  for (const File& file : files_) {
    for (const auto& [name, code] : file.notes.libraries) {
      // A tenant's libraries belong to its whole databases, unless the tenant itself is chosen.
      const bool chosen =
          choice_.whole ? name.starts_with(prefix) : slots::LibraryPrefixOf(name) == prefix;
      if (chosen) libraries.emplace(name, code);
    }
  }
  return libraries;
}

}  // namespace slotmesh::admin
