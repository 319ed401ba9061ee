#include "admin/repository/contents.h"

#include <algorithm>
#include <map>
#include <utility>

#include "slots/strings.h"

namespace slotmesh::backup {

std::string ManifestName(const std::string& folder_of_full_backup) {
  return folder_of_full_backup + "/manifest";
}

absl::StatusOr<Contents> ReadContents(Repository& repository, bool with_discarded) {
  const auto fulls = repository.List(kFullFolder);
  const auto shards = fulls.ok() ? repository.List(kShardsFolder) : fulls.status();
  if (!shards.ok()) return shards.status();
  Contents contents;
  for (const std::string& name : *fulls) {
    const std::optional<int64_t> ms = TimeOfName(name);
    if (!ms.has_value()) continue;
    FullBackup& full = contents.fulls.emplace_back(FullBackup{StrCat(kFullFolder, "/", name), *ms});
    const absl::StatusOr<std::string> text = repository.Get(ManifestName(full.folder));
    if (absl::IsNotFound(text.status())) continue;
    if (!text.ok() && !IsFaultOfObject(text.status())) return text.status();
    if (text.ok()) full.manifest = FromJson<FullManifest>(*text);
    if (full.manifest.has_value()) continue;
    full.fault = text.ok() ? repository.Malformed(ManifestName(full.folder)) : text.status();
  }
  std::ranges::sort(contents.fulls, {}, &FullBackup::started_ms);
  for (const std::string& shard : *shards) {
    if (!IsShardName(shard)) continue;
    absl::StatusOr<ShardObjects> objects =
        ReadShardObjects(repository, shard, &contents.log_faults);
    if (!objects.ok()) return objects.status();
    contents.logs.emplace_back(*std::move(objects), with_discarded);
  }
  return contents;
}

absl::StatusOr<ClusterRecord> ReadClusterRecord(Repository& repository, int64_t ms) {
  const auto names = repository.List(kConfigFolder);
  if (!names.ok()) return names.status();
  std::map<int64_t, std::string> records;
  for (const std::string& name : *names) {
    if (const auto time = TimeOfName(name)) records[*time] = StrCat(kConfigFolder, "/", name);
  }
  if (records.empty()) return ClusterRecord();
  // The first record may be slightly later than the first restorable moment.
  const auto later = records.upper_bound(ms);
  const std::string& name = (later == records.begin() ? later : std::prev(later))->second;
  const absl::StatusOr<std::string> text = repository.Get(name);
  if (!text.ok()) return text.status();
  std::optional<ClusterRecord> record = FromJson<ClusterRecord>(*text);
  if (!record.has_value()) return repository.Malformed(name);
  return *std::move(record);
}

}  // namespace slotmesh::backup
