#include "admin/backup/verify.h"

#include <algorithm>
#include <cstdio>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "admin/backup/fetch.h"
#include "admin/repository/contents.h"
#include "admin/repository/names.h"
#include "admin/repository/restore_plan.h"
#include "admin/repository/stored_file.h"
#include "admin/repository/time_text.h"
#include "admin/restore/saved_keys.h"
#include "node/commands/server/digest.h"

namespace slotmesh::admin {
namespace {

// The digest of the keys that `state` assigns to the file. Removes the file.
absl::StatusOr<std::string> ConsumeDigest(const absl::StatusOr<std::string>& path,
                                          const backup::ShardState& state, int64_t now_ms) {
  if (!path.ok()) return path;
  auto keys = SavedKeys::Open({{*path, SavedFile::Origin{state, state.slots}}}, {}, now_ms);
  std::remove(path->c_str());
  if (!keys.ok()) return keys.status();
  node::Digest all;
  const absl::Status read = keys->ForEach([&all](const SavedKeys::Key& key) {
    node::Digest one;
    one.Mix(absl::StrCat(key.whole != nullptr ? key.whole->slot : key.database, " ",
                         key.entry.expiry()));
    one.Mix(key.entry.key());
    node::MixValue(key.entry, &one);
    all.Xor(one.bytes());
    return absl::OkStatus();
  });
  if (!read.ok()) return read;
  return all.Hex();
}

// DATA_LOSS unless a restore can use the logs nearly up to their ends. The logs were listed one
// after the other from `listed_ms` on, so later segments of a running backup do not count.
absl::Status CheckEndOfLogs(const std::vector<backup::ShardLog>& logs, int64_t listed_ms) {
  constexpr int64_t kUploadLagMillisMax = 60'000;  // Twice the longest backup-upload-interval.
  const std::vector<backup::TimeRange> ranges = backup::RestorableRanges(logs);
  if (ranges.empty())
    return absl::DataLossError("the continuous backup has no moment that all shards have recorded");
  const int64_t last_ms = ranges.back().last_ms;
  const absl::StatusOr<backup::RestorePlan> plan = backup::PlanRestore(logs, last_ms);
  if (!plan.ok()) return absl::DataLossError(plan.status().message());
  for (const backup::ShardLog& log : logs) {
    if (std::min(log.last_ms(), listed_ms) <= last_ms + plan->skew_ms + kUploadLagMillisMax)
      continue;
    return absl::DataLossError(absl::StrCat("no moment after ", backup::MomentText(last_ms),
                                            " can be restored, although the log of shard ",
                                            log.shard(), " continues until ",
                                            backup::MomentText(log.last_ms())));
  }
  return absl::OkStatus();
}

class Verifier {
 public:
  explicit Verifier(Workbench& bench) : bench_(bench), repository_(bench.repository()) {}

  void CheckObjects(const backup::Contents& contents);
  void CheckLatest(const backup::Contents& contents, int64_t listed_ms);
  void CheckData(const backup::Contents& contents);

  bool is_clean() const { return failure_.ok() && verdict_.faults.empty(); }
  absl::StatusOr<Verdict> result() const {
    return failure_.ok() ? absl::StatusOr<Verdict>(verdict_) : failure_;
  }

 private:
  void Note(const absl::Status& status);
  absl::Status Count(std::string_view object);
  void CheckFolder(const std::string& folder);
  void CheckFile(const backup::StoredFile& file, const std::string& manifest);
  // The data at `path` must equal that of `file`, except for keys that are dead at `ms`.
  void Compare(const absl::StatusOr<std::string>& path, const backup::StoredFile& file,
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
  const bool pruned =
      absl::IsDataLoss(read) && absl::IsNotFound(repository_.Get(manifest).status());
  if (!pruned) Note(read);
}

void Verifier::CheckObjects(const backup::Contents& contents) {
  for (const backup::FullBackup& full : contents.fulls) {
    Note(full.fault);
    if (!full.manifest.has_value()) continue;
    for (const backup::FullPart& part : full.manifest->parts)
      CheckFile(part.file, backup::ManifestName(full.folder));
  }
  for (const absl::Status& fault : contents.log_faults) Note(fault);
  CheckFolder(backup::kConfigFolder);
  for (const backup::ShardLog& log : contents.logs) {
    const backup::ShardFolders folders(log.shard());
    CheckFolder(folders.log);
    if (log.Bases().empty() && log.last_ms() > 0) {
      Note(absl::DataLossError(
          absl::StrCat(repository_.Locate(folders.bases), " has no base for the shard's log")));
    }
    for (const backup::Base* base : log.Bases())
      CheckFile(base->manifest.file, absl::StrCat(folders.bases, "/", base->name.Name()));
    for (const backup::ShardLog::Hole& hole : log.Holes()) Note(backup::HoleError(log, hole));
  }
}

void Verifier::CheckLatest(const backup::Contents& contents, int64_t listed_ms) {
  const absl::StatusOr<ChosenBackup> latest = ChooseBackup(contents, std::nullopt);
  if (!latest.ok()) return Note(absl::DataLossError(latest.status().message()));
  verdict_.latest_ms = latest->ms;
  if (contents.logs.empty()) return;
  Note(CheckEndOfLogs(contents.logs, listed_ms));
  const auto records = repository_.List(backup::kConfigFolder);
  if (!records.ok() || !records->empty()) return Note(records.status());
  Note(absl::DataLossError(absl::StrCat(repository_.Locate(backup::kConfigFolder),
                                        " is missing, so no users and settings can be restored")));
}

void Verifier::Compare(const absl::StatusOr<std::string>& path, const backup::StoredFile& file,
                       const backup::ShardState& state, int64_t ms) {
  const absl::StatusOr<std::string> got = ConsumeDigest(path, state, ms);
  const absl::StatusOr<std::string> wanted =
      got.ok() ? ConsumeDigest(bench_.Download(file), state, ms) : got;
  if (!wanted.ok()) return Note(wanted.status());
  ++verdict_.loaded;
  ++verdict_.compared;
  if (*got == *wanted) return;
  Note(absl::DataLossError(absl::StrCat(repository_.Locate(file.name),
                                        " has other data than its restore in a scratch node")));
}

void Verifier::CheckLog(const backup::ShardLog& log) {
  for (const backup::Base* base : log.Bases()) {
    if (!failure_.ok()) return;
    const auto& [file, database, state] = base->manifest;
    std::vector<backup::ShardLog::Step> steps;
    const backup::Base* const earlier = log.StepsTo(*base, &steps);
    Compare(earlier == nullptr ? bench_.Reload(file, state)
                               : bench_.Replay(*earlier, steps, std::nullopt),
            file, state, base->name.ms);
  }
  const std::optional<backup::ShardLog::Cut> end = log.Find(log.last_ms());
  if (!failure_.ok() || !end.has_value()) return;
  Note(ConsumeDigest(bench_.Replay(*end->base, log.StepsOf(*end), end->ms), *end->state, end->ms)
           .status());
  ++verdict_.loaded;
}

void Verifier::CheckData(const backup::Contents& contents) {
  for (const backup::FullBackup& full : contents.fulls) {
    if (!full.manifest.has_value()) continue;
    for (const backup::FullPart& part : full.manifest->parts) {
      if (failure_.ok())
        Compare(bench_.Reload(part.file, part.state), part.file, part.state, part.ms);
    }
  }
  for (const backup::ShardLog& log : contents.logs) CheckLog(log);
}

}  // namespace

absl::StatusOr<Verdict> VerifyBackups(Workbench& bench, bool deep, int64_t now_ms) {
  const absl::StatusOr<backup::Contents> contents = backup::ReadContents(bench.repository());
  if (!contents.ok()) return contents.status();
  Verifier verifier(bench);
  verifier.CheckObjects(*contents);
  if (verifier.is_clean()) verifier.CheckLatest(*contents, now_ms);
  if (deep && verifier.is_clean()) verifier.CheckData(*contents);
  return verifier.result();
}

}  // namespace slotmesh::admin
