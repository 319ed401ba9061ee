#include "admin/backup/verify.h"

#include <algorithm>
#include <cstdio>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "admin/backup/fetch.h"
#include "admin/repository/contents.h"
#include "admin/repository/names.h"
#include "admin/repository/stored_file.h"
#include "admin/restore/opaque_modules.h"
#include "admin/restore/saved_keys.h"
#include "node/commands/server/digest.h"
#include "node/extensions/families.h"
#include "node/keyspace/entry_codec.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// A module's value counts only by its type. This adds its contents if a built-in type reads them.
void MixExtensionValue(const node::Entry& entry, node::Digest* digest) {
  const node::DumpedValue value{.type = node::RdbType::kModule2, .body = OpaqueBodyOf(entry)};
  if (value.body.empty()) return;
  const absl::StatusOr<node::Entry*> loaded = node::LoadEntry(
      entry.key(), value, node::kNoExpiry, {.extension_types = &node::AllExtensionTypes()});
  if (!loaded.ok()) return;
  node::MixValue(**loaded, digest);
  node::Entry::Free(*loaded);
}

// The digest of the keys that `state` assigns to the file. Removes the file.
absl::StatusOr<std::string> ConsumeDigest(const Workbench& bench,
                                          const absl::StatusOr<std::string>& path,
                                          const backup::ShardState& state, int64_t now_ms) {
  if (!path.ok()) return path;
  auto keys =
      SavedKeys::Open({.files = {{*path, SavedFile::Origin{state, state.slots}}}}, {}, now_ms);
  std::remove(path->c_str());
  if (!keys.ok()) return keys.status();
  node::Digest all;
  absl::Status read = keys->ForEach([&](const SavedKeys::Key& key) {
    node::Digest one;
    one.Mix(absl::StrCat(key.whole != nullptr ? key.whole->slot : key.database, " ",
                         key.entry.expiry()));
    one.Mix(key.entry.key());
    node::MixValue(key.entry, &one);
    // A real module may replay its commands with another result, as RedisBloom's Top-K does.
    if (!bench.loads_modules()) MixExtensionValue(key.entry, &one);
    all.Xor(one.bytes());
    return absl::OkStatus();
  });
  if (!read.ok()) return read;
  return all.Hex();
}

class Verifier {
 public:
  explicit Verifier(Workbench& bench) : bench_(bench), repository_(bench.repository()) {}

  void CheckObjects(const backup::Contents& contents);
  void CheckLatest(const backup::Contents& contents, int64_t listed_ms);
  void CheckData(const backup::Contents& contents);
  void CheckHoles(const backup::Contents& contents);

  bool is_clean() const { return failure_.ok() && verdict_.faults.empty(); }
  absl::StatusOr<Verdict> result() const {
    return failure_.ok() ? absl::StatusOr<Verdict>(verdict_) : failure_;
  }

 private:
  void Note(const absl::Status& status);
  // Pruning deletes a manifest before the pieces and the log that follow from it.
  void NoteUnlessPruned(const absl::Status& status, const std::string& manifest);
  absl::Status Count(std::string_view object);
  void CheckFolder(const std::string& folder);
  void CheckFile(const backup::StoredFile& file, const std::string& manifest);
  // The data at `path` must equal that of `file`, except for keys that are dead at `ms`.
  absl::Status Compare(const absl::StatusOr<std::string>& path, const backup::StoredFile& file,
                       const backup::ShardState& state, int64_t ms);
  void CheckLog(const backup::ShardLog& log);

  Workbench& bench_;
  backup::Repository& repository_;
  Verdict verdict_;
  absl::Status failure_;  // Nothing is checked after it.
};

void Verifier::Note(const absl::Status& status) {
  if (backup::IsFaultOfObject(status)) return verdict_.faults.push_back(status);
  failure_.Update(status);
}

void Verifier::NoteUnlessPruned(const absl::Status& status, const std::string& manifest) {
  if (!backup::IsFaultOfObject(status) || repository_.Has(manifest).value_or(true)) Note(status);
}

absl::Status Verifier::Count(std::string_view object) {
  ++verdict_.objects;
  verdict_.bytes += object.size();
  return bench_.Advance(object.size());
}

// Pruning may remove an object after it was listed. An object's name consists of numbers, and the
// file of an unfinished write has a suffix.
void Verifier::CheckFolder(const std::string& folder) {
  const auto names = failure_.ok() ? repository_.List(folder) : failure_;
  if (!names.ok()) return Note(names.status());
  for (const std::string& name : *names) {
    if (!failure_.ok() || !backup::TimeOfName(name).has_value()) continue;
    const absl::StatusOr<std::string> object = repository_.Get(absl::StrCat(folder, "/", name));
    if (!absl::IsNotFound(object.status())) Note(object.ok() ? Count(*object) : object.status());
  }
}

void Verifier::CheckFile(const backup::StoredFile& file, const std::string& manifest) {
  if (!failure_.ok()) return;
  const absl::Status read = backup::ReadPieces(
      repository_, file, [this](std::string_view piece) { return Count(piece); });
  NoteUnlessPruned(read, manifest);
}

void Verifier::CheckObjects(const backup::Contents& contents) {
  for (const absl::Status& fault : contents.Faults()) Note(fault);
  Note(repository_.CheckIdentity());
  for (const backup::FullBackup& full : contents.fulls) {
    if (!full.manifest.has_value()) continue;
    for (const backup::FullPart& part : full.manifest->parts)
      CheckFile(part.file, backup::ManifestName(full.folder));
  }
  CheckFolder(backup::kConfigFolder);
  for (const backup::ShardLog& log : contents.logs) {
    const backup::ShardFolders folders(log.shard());
    CheckFolder(folders.log);
    if (log.Bases().empty() && log.last_ms() > 0) {
      Note(absl::DataLossError(
          absl::StrCat(repository_.Locate(folders.bases), " has no base for the shard's log")));
    }
    for (const backup::Base* base : log.Bases())
      CheckFile(base->manifest.file, base->ManifestName());
  }
}

void Verifier::CheckHoles(const backup::Contents& contents) {
  for (const backup::ShardLog& log : contents.logs) {
    for (const backup::ShardLog::Hole& hole : log.Holes()) {
      const absl::Status fault = backup::HoleError(log, hole);
      if (!std::ranges::contains(verdict_.faults, fault)) Note(fault);
    }
  }
}

void Verifier::CheckLatest(const backup::Contents& contents, int64_t listed_ms) {
  const absl::StatusOr<ChosenBackup> latest = ChooseBackup(contents, std::nullopt);
  if (!latest.ok()) return Note(absl::DataLossError(latest.status().message()));
  verdict_.latest_ms = latest->ms;
  if (contents.logs.empty()) return;
  Note(CheckEndOfLogs(contents, listed_ms));
  Note(backup::FindClusterRecord(repository_, latest->ms).status());
}

absl::Status Verifier::Compare(const absl::StatusOr<std::string>& path,
                               const backup::StoredFile& file, const backup::ShardState& state,
                               int64_t ms) {
  const absl::StatusOr<std::string> got = ConsumeDigest(bench_, path, state, ms);
  const absl::StatusOr<std::string> wanted =
      got.ok() ? ConsumeDigest(bench_, bench_.Download(file), state, ms) : got;
  if (!wanted.ok()) return wanted.status();
  ++verdict_.loaded;
  ++verdict_.compared;
  if (*got == *wanted) return absl::OkStatus();
  return absl::DataLossError(absl::StrCat(repository_.Locate(file.name),
                                          " has other data than its restore in a scratch node"));
}

void Verifier::CheckLog(const backup::ShardLog& log) {
  for (const backup::Base* base : log.Bases()) {
    if (!failure_.ok()) return;
    const backup::StoredFile& file = base->manifest.file;
    const backup::ShardState& state = base->manifest.state;
    std::vector<backup::ShardLog::Step> steps;
    const backup::Base* const earlier = log.StepsTo(*base, &steps);
    const absl::StatusOr<std::string> path = earlier == nullptr
                                                 ? bench_.Reload(file, state)
                                                 : bench_.Replay(*earlier, steps, std::nullopt);
    NoteUnlessPruned(Compare(path, file, state, base->name.ms),
                     (earlier == nullptr ? base : earlier)->ManifestName());
  }
  const std::optional<backup::ShardLog::Cut> end = log.Find(log.last_ms());
  if (!failure_.ok() || !end.has_value()) return;
  const absl::StatusOr<std::string> path = bench_.Replay(*end->base, log.StepsOf(*end), end->ms);
  NoteUnlessPruned(ConsumeDigest(bench_, path, *end->state, end->ms).status(),
                   end->base->ManifestName());
  if (path.ok()) ++verdict_.loaded;
}

void Verifier::CheckData(const backup::Contents& contents) {
  for (const backup::FullBackup& full : contents.fulls) {
    if (!full.manifest.has_value()) continue;
    for (const backup::FullPart& part : full.manifest->parts) {
      if (failure_.ok())
        Note(Compare(bench_.Reload(part.file, part.state), part.file, part.state, part.ms));
    }
  }
  for (const backup::ShardLog& log : contents.logs) CheckLog(log);
}

}  // namespace

absl::StatusOr<Verdict> VerifyBackups(Workbench& bench, bool deep, int64_t now_ms) {
  ASSIGN_OR_RETURN(const backup::Contents contents, backup::ReadContents(bench.repository()));
  Verifier verifier(bench);
  verifier.CheckObjects(contents);
  if (verifier.is_clean()) verifier.CheckLatest(contents, now_ms);
  if (deep && verifier.is_clean()) verifier.CheckData(contents);
  verifier.CheckHoles(contents);  // Last, because an old hole must not prevent the other checks.
  return verifier.result();
}

}  // namespace slotmesh::admin
