#include "admin/repository/contents.h"

#include <algorithm>
#include <utility>

#include "node/threads/in_parallel.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

constexpr size_t kShardsListedAtOnce = 16;  // S3 sends the pages of one listing in sequence.

// Without their manifests.
absl::StatusOr<std::vector<FullBackup>> ListFullBackups(Repository& repository) {
  ASSIGN_OR_RETURN(const auto names, repository.List(kFullFolder));
  std::vector<FullBackup> fulls;
  for (const std::string& name : names) {
    if (const auto ms = TimeOfName(name)) fulls.push_back({StrCat(kFullFolder, "/", name), *ms});
  }
  std::ranges::sort(fulls, {}, &FullBackup::started_ms);
  return fulls;
}

absl::Status ReadFullManifest(Repository& repository, FullBackup* full) {
  auto manifest = ReadRecord<FullManifest>(repository, ManifestName(full->folder));
  if (absl::IsDataLoss(manifest.status())) full->fault = manifest.status();
  if (!manifest.ok())
    return IsFaultOfObject(manifest.status()) ? absl::OkStatus() : manifest.status();
  full->manifest = *std::move(manifest);
  return absl::OkStatus();
}

// A listing may miss a segment that is stored or pruned meanwhile, and show its neighbours.
absl::StatusOr<ShardLog> ReadShardLog(const Repository& shared, const std::string& shard,
                                      bool with_discarded) {
  constexpr int kListingsMax = 3;
  ASSIGN_OR_RETURN(Repository repository, shared.Reopen());
  std::vector<ShardLog::Hole> earlier_holes;
  for (int listings = 1;; ++listings) {
    ASSIGN_OR_RETURN(ShardObjects objects, ReadShardObjects(repository, shard));
    ShardLog log(std::move(objects), with_discarded);
    std::vector<ShardLog::Hole> holes = log.Holes();
    if (holes.empty() || holes == earlier_holes || listings == kListingsMax) return log;
    earlier_holes = std::move(holes);
  }
}

}  // namespace

std::string FullBackup::cluster_id() const {
  return manifest.has_value() && !manifest->parts.empty() ? manifest->parts.front().state.source
                                                          : "";
}

std::vector<absl::Status> Contents::Faults() const {
  std::vector<absl::Status> faults = LogFaults();
  for (const FullBackup& full : fulls) {
    if (!full.fault.ok()) faults.push_back(full.fault);
  }
  return faults;
}

std::vector<absl::Status> Contents::LogFaults() const {
  std::vector<absl::Status> faults;
  for (const ShardLog& log : logs)
    faults.insert(faults.end(), log.faults().begin(), log.faults().end());
  return faults;
}

std::string ManifestName(const std::string& folder_of_full_backup) {
  return folder_of_full_backup + "/manifest";
}

absl::Status CheckFullBackupIsFound(Repository& repository, const std::string& folder) {
  ASSIGN_OR_RETURN(const std::vector<FullBackup> fulls, ListFullBackups(repository));
  if (!std::ranges::contains(fulls, folder, &FullBackup::folder))
    return absl::FailedPreconditionError(StrCat("the listing of the repository lacks ",
                                                repository.Locate(folder),
                                                ", so no restore would find it"));
  return ReadRecord<FullManifest>(repository, ManifestName(folder)).status();
}

absl::StatusOr<Contents> ReadContents(Repository& repository, bool with_discarded) {
  absl::StatusOr<std::vector<FullBackup>> fulls = ListFullBackups(repository);
  auto shards = fulls.ok() ? repository.List(kShardsFolder) : fulls.status();
  if (!shards.ok()) return shards.status();
  Contents contents;
  for (FullBackup& full : *fulls) {
    RETURN_IF_ERROR(ReadFullManifest(repository, &full));
    if (!full.manifest.has_value() && full.fault.ok()) {
      // With Object Lock, MinIO still lists a folder whose objects are all deleted.
      ASSIGN_OR_RETURN(const auto objects, repository.List(full.folder));
      if (objects.empty()) continue;
    }
    contents.fulls.push_back(std::move(full));
  }
  std::erase_if(*shards, [](const std::string& name) { return !IsShardName(name); });
  std::vector<absl::StatusOr<ShardLog>> logs(shards->size());
  node::InParallel(
      logs.size(),
      [&](size_t i) { logs[i] = ReadShardLog(repository, (*shards)[i], with_discarded); },
      kShardsListedAtOnce);
  for (absl::StatusOr<ShardLog>& log : logs) {
    if (!log.ok()) return log.status();
    contents.logs.push_back(*std::move(log));
  }
  contents.ranges = RestorableRanges(contents.logs);
  return contents;
}

absl::StatusOr<std::vector<std::string>> ReadClusterIds(Repository& repository) {
  absl::StatusOr<std::vector<FullBackup>> fulls = ListFullBackups(repository);
  const auto shards = fulls.ok() ? repository.List(kShardsFolder) : fulls.status();
  if (!shards.ok()) return shards.status();
  std::vector<std::string> ids;
  if (!shards->empty() && !std::ranges::contains(*shards, kStandaloneShard))
    ids.push_back(repository.Get(kSourceObject).value_or(""));
  for (auto full = fulls->rbegin(); full != fulls->rend(); ++full) {
    RETURN_IF_ERROR(ReadFullManifest(repository, &*full));
    ids.push_back(full->cluster_id());
    if (full->manifest.has_value()) break;
  }
  std::erase(ids, "");
  return ids;
}

std::string ClusterRecordName(int64_t ms) { return StrCat(kConfigFolder, "/", ms); }

absl::StatusOr<std::vector<int64_t>> ListClusterRecords(Repository& repository) {
  ASSIGN_OR_RETURN(const auto names, repository.List(kConfigFolder));
  std::vector<int64_t> times;
  for (const std::string& name : names) {
    if (const auto ms = TimeOfName(name)) times.push_back(*ms);
  }
  std::ranges::sort(times);
  return times;
}

absl::StatusOr<int64_t> FindClusterRecord(Repository& repository, int64_t ms) {
  ASSIGN_OR_RETURN(const std::vector<int64_t> times, ListClusterRecords(repository));
  if (times.empty()) {
    return absl::NotFoundError(StrCat(repository.Locate(kConfigFolder),
                                      " is missing, so no users and settings can be restored"));
  }
  // The first record may be slightly later than the first restorable moment.
  const auto later = std::ranges::upper_bound(times, ms);
  return *(later == times.begin() ? later : std::prev(later));
}

absl::StatusOr<ClusterRecord> ReadClusterRecord(Repository& repository, int64_t ms) {
  ASSIGN_OR_RETURN(const int64_t time, FindClusterRecord(repository, ms));
  return ReadRecord<ClusterRecord>(repository, ClusterRecordName(time));
}

}  // namespace slotmesh::backup
