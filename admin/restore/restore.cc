#include "admin/restore/restore.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/import/library_copy.h"
#include "admin/restore/expiry_shift.h"
#include "admin/restore/rdb_source.h"
#include "admin/session/advice.h"
#include "node/persist/rdb_file_reader.h"
#include "node/resp/glob.h"
#include "slots/hash_slot.h"
#include "slots/slot_set.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

absl::StatusOr<std::vector<std::string>> FindRdbFiles(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return std::vector{path};
  std::vector<std::string> files;
  for (std::filesystem::directory_iterator entry(path, error), end; !error && entry != end;
       entry.increment(error)) {
    if (entry->path().extension() == ".rdb") files.push_back(entry->path().string());
  }
  if (error || files.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat(path, ": ", error ? error.message() : "it has no file named *.rdb"));
  }
  std::ranges::sort(files);
  return files;
}

class Restorer {
 public:
  Restorer(const RestoreOptions& options, const ClusterWriter::Environment& cluster)
      : options_(options), cluster_(cluster), writer_(cluster) {}

  absl::Status Open();
  absl::Status Check(KeyBatches::GoOn go_on);
  absl::Status Write(KeyBatches::GoOn go_on);
  const RestoreReport& report() const { return report_; }

 private:
  struct File {
    RdbSource source;
    RdbNotes notes;
    ExpiryShift shift;
    slots::SlotSet slots = {};  // Of the chosen keys.
  };

  absl::Status OpenFile(const std::string& path, int64_t now_ms);
  // Passes the chosen keys to `batches`, and counts them in `counts`.
  absl::Status Pass(File& file, KeyBatches* batches, RestoreReport* counts);
  // The target's number for a database of the file. Absent if the target's port lacks that kind.
  std::optional<int> TargetOf(const File& file, int database) const;
  bool Matches(std::string_view key) const;
  absl::Status CheckApart(const File& file) const;

  const RestoreOptions& options_;
  const ClusterWriter::Environment& cluster_;
  ClusterWriter writer_;
  std::vector<File> files_;
  bool takes_whole_databases_ = false;
  std::set<int> databases_;  // Of the target, that get keys.
  LibraryTexts libraries_;
  RestoreReport report_;
};

absl::Status Restorer::OpenFile(const std::string& path, int64_t now_ms) {
  absl::StatusOr<RdbSource> source = RdbSource::Open(path);
  if (!source.ok()) return source.status();
  absl::StatusOr<RdbNotes> notes = source->ReadHead();
  if (!notes.ok()) return notes.status();
  if (options_.shifts_expiries && !notes->saved_ms.has_value()) {
    return absl::FailedPreconditionError(
        absl::StrCat(path, " does not say when it was saved, so its expiries cannot be shifted"));
  }
  const ExpiryShift shift(options_.shifts_expiries ? notes->saved_ms.value_or(0) : now_ms, now_ms);
  files_.push_back({*std::move(source), *std::move(notes), shift});
  return absl::OkStatus();
}

absl::Status Restorer::Open() {
  const int64_t now_ms = absl::ToUnixMillis(cluster_.now());
  for (const std::string& given : options_.paths) {
    const absl::StatusOr<std::vector<std::string>> paths = FindRdbFiles(given);
    if (!paths.ok()) return paths.status();
    for (const std::string& path : *paths) {
      if (absl::Status opened = OpenFile(path, now_ms); !opened.ok()) return opened;
    }
  }
  const absl::StatusOr<bool> clustered = writer_.IsClustered();
  if (!clustered.ok()) return clustered.status();
  takes_whole_databases_ = !*clustered && std::ranges::any_of(files_, [](const File& file) {
    return !file.notes.whole_databases.empty();
  });
  return absl::OkStatus();
}

std::optional<int> Restorer::TargetOf(const File& file, int database) const {
  const std::vector<slots::WholeDatabase>& whole = file.notes.whole_databases;
  const auto record = std::ranges::find(whole, database, &slots::WholeDatabase::slot);
  if (record == whole.end()) {
    return takes_whole_databases_ ? std::nullopt : std::optional(database);
  }
  if (!takes_whole_databases_ || !record->name.user.empty()) return std::nullopt;
  return static_cast<int>(record->name.number);
}

bool Restorer::Matches(std::string_view key) const {
  return options_.patterns.empty() ||
         std::ranges::any_of(options_.patterns, [key](const std::string& pattern) {
           return node::GlobMatches(pattern, key);
         });
}

absl::Status Restorer::Pass(File& file, KeyBatches* batches, RestoreReport* counts) {
  const auto take = [&](int database, node::Entry& entry) {
    const std::optional<int> target = TargetOf(file, database);
    if (!Matches(entry.key()) || (options_.database.has_value() && target != options_.database)) {
      return absl::OkStatus();
    }
    if (!target.has_value() || file.shift.IsExpired(entry)) {
      ++(target.has_value() ? counts->expired : counts->other_databases);
      return absl::OkStatus();
    }
    ++counts->restored;
    databases_.insert(*target);
    file.slots.Add(takes_whole_databases_ ? static_cast<slots::Slot>(database)
                                          : slots::HashSlot(entry.key()));
    if (batches == nullptr) return absl::OkStatus();
    file.shift.ShiftFields(entry);
    return batches->Add(*target, entry, file.shift.Shifted(entry.expiry()));
  };
  return file.source.Read(take).status();
}

// Shards are saved at different moments, so a slot that moved in between is in two files.
absl::Status Restorer::CheckApart(const File& file) const {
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

absl::Status Restorer::Check(KeyBatches::GoOn go_on) {
  KeyBatches lookups(writer_, ClusterWriter::Action::kLookUp, 0, go_on);
  const bool looks_up = !options_.replace || options_.dry_run;
  for (File& file : files_) {
    absl::Status status = Pass(file, looks_up ? &lookups : nullptr, &report_);
    if (status.ok()) status = CheckApart(file);
    if (!status.ok()) return status;
    if (!options_.patterns.empty() || options_.database.has_value()) continue;
    libraries_.insert(file.notes.libraries.begin(), file.notes.libraries.end());
  }
  absl::Status status = lookups.Flush();
  if (status.ok()) status = writer_.CheckRoom(databases_, /*replace=*/true);
  if (!status.ok()) return status;
  report_.libraries = libraries_.size();
  report_.existing = lookups.existing();
  if (options_.replace || report_.existing == 0) return absl::OkStatus();
  return WithAdvice(absl::FailedPreconditionError(absl::StrCat(
                        "nothing was restored, because ", cluster_.name, " has ", report_.existing,
                        " of the ", Counted(report_.restored, "key"), " already, such as ",
                        node::ShownKey(lookups.first_existing()))),
                    "Add --replace to overwrite them, or choose other keys with --match.");
}

absl::Status Restorer::Write(KeyBatches::GoOn go_on) {
  using Action = ClusterWriter::Action;
  absl::Status status = libraries_.empty()
                            ? absl::OkStatus()
                            : LibraryCopy(cluster_, options_.replace).Sync(libraries_);
  KeyBatches batches(writer_, options_.replace ? Action::kReplace : Action::kAdd, report_.restored,
                     go_on);
  RestoreReport again;
  for (File& file : files_) {
    if (status.ok()) status = Pass(file, &batches, &again);
  }
  if (status.ok()) status = batches.Flush();
  report_.existing = batches.existing();
  report_.restored -= report_.existing;
  return status;
}

}  // namespace

absl::StatusOr<RestoreReport> Restore(const RestoreOptions& options,
                                      const ClusterWriter::Environment& cluster,
                                      KeyBatches::GoOn go_on) {
  Restorer restorer(options, cluster);
  absl::Status status = restorer.Open();
  if (status.ok()) status = restorer.Check(go_on);
  if (status.ok() && !options.dry_run) status = restorer.Write(go_on);
  if (!status.ok()) return status;
  return restorer.report();
}

}  // namespace slotmesh::admin
