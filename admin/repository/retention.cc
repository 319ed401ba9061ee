#include "admin/repository/retention.h"

#include <algorithm>
#include <map>
#include <utility>

#include "slots/strings.h"

namespace slotmesh::backup {

std::optional<Position> OldestNeeded(const ShardLog& log, int64_t horizon_ms) {
  std::optional<ShardLog::Cut> cut = log.Find(horizon_ms);
  for (const int64_t ms : log.Breakpoints()) {
    if (!cut.has_value() && ms > horizon_ms) cut = log.Find(ms);
  }
  return cut.has_value() ? std::optional(cut->base->name.position) : std::nullopt;
}

absl::StatusOr<std::vector<std::string>> ExpiredOfShard(Repository& repository,
                                                        const std::string& shard,
                                                        int64_t horizon_ms, bool gone) {
  std::vector<absl::Status> faults;
  absl::StatusOr<ShardObjects> objects = ReadShardObjects(repository, shard, &faults);
  if (!objects.ok()) return objects.status();
  if (!faults.empty()) return absl::DataLossError(StrCat("cannot prune: ", faults[0].message()));
  const ShardLog log(*std::move(objects));
  const bool all = gone && log.last_ms() > 0 && log.last_ms() < horizon_ms;
  const std::optional<Position> needed = OldestNeeded(log, horizon_ms);
  std::vector<std::string> expired;
  if (!all && !needed.has_value()) return expired;
  const ShardFolders folders(shard);
  // An object goes before those that it refers to.
  for (const std::string& folder : {folders.bases, folders.pieces, folders.log, folders.states}) {
    const auto names = repository.List(folder);
    if (!names.ok()) return names.status();
    std::vector<std::pair<Position, std::string>> oldest_first;
    for (const std::string& name : *names) {
      const std::optional<Position> end = EndOfObject(name);
      if (end.has_value() && (all || end < needed)) oldest_first.emplace_back(*end, name);
    }
    std::ranges::sort(oldest_first);
    for (const auto& [end, name] : oldest_first) expired.push_back(StrCat(folder, "/", name));
  }
  return expired;
}

absl::StatusOr<std::vector<std::string>> ExpiredOfCluster(Repository& repository,
                                                          const std::vector<std::string>& existing,
                                                          int64_t horizon_ms) {
  const auto records = repository.List(kConfigFolder);
  const auto shards = records.ok() ? repository.List(kShardsFolder) : records.status();
  if (!shards.ok()) return shards.status();
  std::map<int64_t, std::string> old;
  for (const std::string& name : *records) {
    const std::optional<int64_t> ms = TimeOfName(name);
    if (ms.has_value() && *ms <= horizon_ms) old[*ms] = StrCat(kConfigFolder, "/", name);
  }
  if (!old.empty()) old.erase(std::prev(old.end()));  // It is in force at the horizon.
  std::vector<std::string> expired;
  expired.reserve(old.size());
  for (const auto& [ms, name] : old) expired.push_back(name);
  for (const std::string& shard : *shards) {
    if (!IsShardName(shard) || std::ranges::count(existing, shard) > 0) continue;
    const auto names = ExpiredOfShard(repository, shard, horizon_ms, /*gone=*/true);
    if (!names.ok()) return names.status();
    expired.insert(expired.end(), names->begin(), names->end());
  }
  return expired;
}

}  // namespace slotmesh::backup
