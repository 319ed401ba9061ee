#include "node/backup/testing/backup_model.h"

#include <algorithm>
#include <optional>

#include "absl/cleanup/cleanup.h"
#include "admin/backup/replay_log.h"
#include "admin/repository/stored_file.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node::backup_sim {
namespace {

// The store serves all requests while the result exists.
auto SuspendFailures(backup::MemoryStore& store) {
  return absl::Cleanup(
      [&store, fails = std::exchange(store.fails, [] { return false; })] { store.fails = fails; });
}

absl::StatusOr<Data> Replay(backup::Repository& repository, const backup::RestorePlan::Part& part) {
  Data data = {};
  absl::Status read =
      backup::ReadPieces(repository, part.cut.base->manifest.file, [&data](std::string_view piece) {
        ApplyCommands(piece, &data);
        return absl::OkStatus();
      });
  if (!read.ok()) return read;
  admin::ReplayLog log(*part.cut.base, part.cut.ms);
  for (const backup::ShardLog::Step& step : part.log->StepsOf(part.cut)) {
    const std::string name =
        StrCat(backup::ShardFolders(part.log->shard()).log, "/", step.segment.Name());
    ASSIGN_OR_RETURN(const std::string bytes, repository.Get(name));
    const std::optional<std::string> commands = log.Take(step, bytes);
    if (!commands.has_value()) return repository.Malformed(name);
    ApplyCommands(*commands, &data);
  }
  return data;
}

}  // namespace

void BackupModel::NoteValue(size_t slot, uint64_t value, backup::TimeRange when) {
  constexpr int64_t kAnnouncementsMax = 5;  // In one tick. Each adds a millisecond to the marks.
  held_[slot][value].push_back({when.first_ms, when.last_ms + kAnnouncementsMax});
}

std::vector<backup::ShardLog> BackupModel::ReadLogs() {
  const auto calm = SuspendFailures(site_.store);
  std::vector<backup::ShardLog> logs;
  absl::StatusOr<backup::Repository> repository = site_.store.Open();
  if (!repository.ok()) return logs;
  const std::vector<std::string> shards = repository->List(backup::kShardsFolder).value();
  logs.reserve(shards.size());
  for (const std::string& shard : shards)
    logs.emplace_back(backup::ReadShardObjects(*repository, shard).value());
  return logs;
}

absl::StatusOr<BackupModel::Restored> BackupModel::Restore(
    const std::vector<backup::ShardLog>& logs, int64_t ms) {
  const auto calm = SuspendFailures(site_.store);
  const absl::StatusOr<backup::RestorePlan> plan = backup::PlanRestore(logs, ms);
  absl::StatusOr<backup::Repository> repository = plan.ok() ? site_.store.Open() : plan.status();
  if (!repository.ok()) return repository.status();
  Restored restored;
  for (const backup::RestorePlan::Part& part : plan->parts) {
    ASSIGN_OR_RETURN(const Data data, Replay(*repository, part));
    part.slots.ForEach([&](slots::Slot slot) {
      restored.data[slot] = data[slot];
      restored.ms[slot] = part.cut.ms;
    });
  }
  return restored;
}

std::string BackupModel::CheckMoment(const std::vector<backup::ShardLog>& logs, int64_t ms) {
  const absl::StatusOr<Restored> restored = Restore(logs, ms);
  if (!restored.ok())
    return StrCat("the listed moment ", ms, " fails: ", restored.status().message());
  for (size_t slot = 0; slot < kSlots; ++slot) {
    const int64_t cut_ms = restored->ms[slot];
    const bool held = std::ranges::any_of(
        held_[slot][restored->data[slot]], [cut_ms](const backup::TimeRange& when) {
          return when.first_ms <= cut_ms && cut_ms <= when.last_ms;
        });
    if (!held || cut_ms > ms)
      return StrCat("the listed moment ", ms, " has wrong data in slot ", slot);
  }
  return "";
}

std::string BackupModel::CheckListedMoments() {
  const std::vector<backup::ShardLog> logs = ReadLogs();
  for (const backup::TimeRange& range : backup::RestorableRanges(logs)) {
    std::uniform_int_distribution<int64_t> within(range.first_ms, range.last_ms);
    for (const int64_t ms :
         {range.first_ms, within(site_.random), within(site_.random), range.last_ms}) {
      if (std::string violation = CheckMoment(logs, ms); !violation.empty()) return violation;
    }
  }
  return "";
}

std::string BackupModel::CheckLatest(int64_t age_ms) {
  const std::vector<backup::ShardLog> logs = ReadLogs();
  const std::vector<backup::TimeRange> ranges = backup::RestorableRanges(logs);
  if (ranges.empty()) return "false green: no moment is restorable";
  const absl::StatusOr<Restored> restored = Restore(logs, ranges.back().last_ms);
  if (!restored.ok()) return StrCat("false green: ", restored.status().message());
  for (size_t slot = 0; slot < kSlots; ++slot) {
    if (live_until_ms_[slot][restored->data[slot]] < site_.now_ms - age_ms)
      return StrCat("false green: slot ", slot, " lacks writes at the latest moment ",
                    ranges.back().last_ms);
  }
  return "";
}

std::string BackupModel::CheckPruning(const std::vector<std::string>& expired) {
  const std::vector<backup::ShardLog> before = ReadLogs();
  for (const std::string& name : expired) site_.store.objects.erase(name);
  const std::vector<backup::ShardLog> after = ReadLogs();
  for (const backup::ShardLog& log : before) {
    const auto kept = std::ranges::find(after, log.shard(), &backup::ShardLog::shard);
    if (log.shard().starts_with(kForeignPrefix)) continue;
    if (kept == after.end()) return "pruning has deleted a shard";
    for (int64_t ms = site_.now_ms - kSettings.keep_ms; ms <= site_.now_ms; ms += kTickMillis) {
      if (log.Find(ms).has_value() && !kept->Find(ms).has_value())
        return StrCat("pruning has deleted the moment ", ms);
    }
  }
  return "";
}

}  // namespace slotmesh::node::backup_sim
