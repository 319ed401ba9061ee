#include "admin/repository/retention.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "admin/repository/contents.h"
#include "admin/repository/shard_log.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

absl::StatusOr<ShardLog> ReadOutline(Repository& repository, const std::string& shard) {
  ASSIGN_OR_RETURN(ShardObjects objects, ReadShardOutline(repository, shard));
  return ShardLog(std::move(objects));
}

absl::Status AddExpiredOfShard(Repository& repository, const ShardLog& log, int64_t horizon_ms,
                               std::vector<std::string>* expired) {
  // Somebody may still repair a damaged object that the horizon needs.
  if (!log.faults().empty() && log.last_ms() >= horizon_ms && !log.Find(horizon_ms).has_value())
    return absl::OkStatus();
  const std::map<RunId, uint64_t> needed = log.NeededOffsets(horizon_ms);
  const auto has_expired = [&](const Position& end) {
    const auto from = needed.find(end.run);
    // The first segment of a young run may still be on its way.
    return from == needed.end() ? end.run.start_ms < horizon_ms : end.offset < from->second;
  };
  const ShardFolders folders(log.shard());
  for (const std::string& folder : {folders.bases, folders.pieces, folders.log, folders.states}) {
    ASSIGN_OR_RETURN(const auto names, repository.List(folder));
    std::vector<std::pair<Position, std::string>> oldest_first;
    for (const std::string& name : names) {
      const std::optional<Position> end = EndOfObject(name);
      if (end.has_value() && has_expired(*end)) oldest_first.emplace_back(*end, name);
    }
    std::ranges::sort(oldest_first);
    for (const auto& [end, name] : oldest_first) expired->push_back(StrCat(folder, "/", name));
  }
  return absl::OkStatus();
}

absl::Status AddExpiredOfCluster(Repository& repository, const std::vector<std::string>& existing,
                                 int64_t horizon_ms, std::vector<std::string>* expired) {
  const absl::StatusOr<std::vector<int64_t>> records = ListClusterRecords(repository);
  const auto shards = records.ok() ? repository.List(kShardsFolder) : records.status();
  if (!shards.ok()) return shards.status();
  for (size_t i = 1; i < records->size() && (*records)[i] <= horizon_ms; ++i)
    expired->push_back(ClusterRecordName((*records)[i - 1]));
  for (const std::string& shard : *shards) {
    if (!IsShardName(shard) || std::ranges::contains(existing, shard)) continue;
    const absl::StatusOr<ShardLog> log = ReadOutline(repository, shard);
    absl::Status added =
        log.ok() ? AddExpiredOfShard(repository, *log, horizon_ms, expired) : log.status();
    if (!added.ok()) return added;
  }
  return absl::OkStatus();
}

int64_t LongestRecentKeep(const ShardLog& log) {
  constexpr int64_t kDayMillis = 86'400'000;
  const int64_t since_ms = log.MomentBefore(kDayMillis).value_or(0);
  const std::optional<ShardLog::Cut> cut = log.Find(since_ms);
  int64_t keep_ms = cut.has_value() ? cut->base->manifest.keep_ms : 0;
  for (const Base* const base : log.Bases()) {
    if (base->name.ms >= since_ms) keep_ms = std::max(keep_ms, base->manifest.keep_ms);
  }
  return keep_ms;
}

}  // namespace

absl::StatusOr<Expired> FindExpired(Repository& repository, const Retention& retention) {
  ASSIGN_OR_RETURN(const ShardLog log, ReadOutline(repository, retention.shard));
  std::vector<std::string> expired;
  const std::optional<int64_t> horizon_ms =
      log.MomentBefore(retention.keep_ms + retention.margin_ms);
  if (!horizon_ms.has_value()) return Expired();
  absl::Status added = AddExpiredOfShard(repository, log, *horizon_ms, &expired);
  if (added.ok() && !retention.all_shards.empty())
    added = AddExpiredOfCluster(repository, retention.all_shards, *horizon_ms, &expired);
  if (!added.ok()) return added;
  const int64_t earlier_ms = retention.confirmed || expired.empty() ? 0 : LongestRecentKeep(log);
  return earlier_ms > retention.keep_ms ? Expired{{}, earlier_ms} : Expired{std::move(expired)};
}

}  // namespace slotmesh::backup
