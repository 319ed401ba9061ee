#include "admin/cli/backup/backup_report.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/cli/table.h"
#include "admin/repository/restore_plan.h"
#include "admin/repository/time_text.h"
#include "admin/view/json_output.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

struct BackupRow {
  int64_t first_ms = 0;
  int64_t last_ms = 0;
  std::string kind;
  std::string note = {};
  std::string source = {};
};

std::string SourceName(const backup::ShardState& state) {
  constexpr size_t kIdCharacters = 8;
  return state.clustered ? state.source.substr(0, kIdCharacters) : backup::kStandaloneShard;
}

std::string SourceOfLogs(const std::vector<backup::ShardLog>& logs) {
  for (const backup::ShardLog& log : logs) {
    if (const auto bases = log.Bases(); !bases.empty())
      return SourceName(bases.back()->manifest.state);
  }
  return "";
}

std::string ShortName(const backup::ShardLog& log) {
  return log.shard().substr(0, sizeof(backup::kStandaloneShard) - 1);
}

BackupRow RowOfFull(const backup::FullBackup& full) {
  if (!full.fault.ok())
    return {full.started_ms, full.started_ms, "damaged", std::string(full.fault.message())};
  if (!full.manifest.has_value())
    return {full.started_ms, full.started_ms, "incomplete",
            full.folder + " is being written, or was interrupted"};
  const auto [keys, bytes] = full.manifest->Totals();
  return {full.manifest->first_ms, full.manifest->last_ms, "full",
          absl::StrCat(Counted(keys, "key"), ", ", HumanBytes(bytes), " in ", full.folder),
          full.manifest->parts.empty() ? "" : SourceName(full.manifest->parts.front().state)};
}

std::vector<BackupRow> BackupRows(const backup::Contents& contents) {
  std::vector<BackupRow> rows;
  const std::string source = SourceOfLogs(contents.logs);
  for (const backup::TimeRange& range : contents.ranges) {
    if (!rows.empty())
      rows.push_back({rows.back().last_ms + 1, range.first_ms - 1, "gap", "not restorable"});
    rows.push_back({range.first_ms, range.last_ms, "continuous", "any moment", source});
  }
  for (const backup::ShardLog& log : contents.logs) {
    for (const backup::Base* base : log.Bases()) {
      if (!base->manifest.state.resumes || base->name.ms != base->name.position.run.start_ms)
        continue;
      const auto cut = log.Find(base->name.ms);
      if (cut.has_value() && cut->run != base->name.position.run) continue;
      rows.push_back({base->name.ms, base->name.ms, "restart",
                      absl::StrCat("shard ", ShortName(log), " came back with ",
                                   Counted(base->manifest.file.keys, "key"))});
    }
    for (const auto& [from_ms, to_ms, bytes] : log.DiscardedWrites()) {
      rows.push_back({from_ms, to_ms, "discarded",
                      absl::StrCat(HumanBytes(bytes), " of the stream of shard ", ShortName(log),
                                   ", from a replaced primary or a copy")});
    }
  }
  for (const backup::FullBackup& full : contents.fulls) rows.push_back(RowOfFull(full));
  std::ranges::stable_sort(rows, {}, &BackupRow::first_ms);
  return rows;
}

}  // namespace

std::string BackupsText(const backup::Contents& contents) {
  const std::vector<BackupRow> rows = BackupRows(contents);
  Table table({"KIND", "FROM", "TO", "SOURCE", "NOTE"});
  for (const BackupRow& row : rows)
    table.Add({row.kind, backup::MomentText(row.first_ms), backup::MomentText(row.last_ms),
               row.source, row.note});
  std::string text = rows.empty() ? "Nothing can be restored yet.\n" : table.Render();
  for (const absl::Status& fault : contents.LogFaults())
    absl::StrAppend(&text, fault.message(), "\n");
  return text;
}

std::string BackupsJson(const backup::Contents& contents) {
  Json rows = Json::array();
  for (const BackupRow& row : BackupRows(contents)) {
    rows.push_back({{"kind", row.kind},
                    {"from", backup::MomentText(row.first_ms)},
                    {"to", backup::MomentText(row.last_ms)},
                    {"source", row.source},
                    {"note", row.note}});
  }
  Json faults = Json::array();
  for (const absl::Status& fault : contents.LogFaults())
    faults.push_back(std::string(fault.message()));
  return Dump({{"backups", rows}, {"faults", faults}});
}

}  // namespace slotmesh::admin
