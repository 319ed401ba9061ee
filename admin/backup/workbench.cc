#include "admin/backup/workbench.h"

#include <filesystem>
#include <fstream>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "admin/backup/replay_log.h"
#include "admin/repository/names.h"
#include "admin/repository/stored_file.h"

namespace slotmesh::admin {

absl::Status Workbench::Advance(uint64_t bytes) {
  env_.on_progress(bytes_ += bytes);
  return env_.cli.interrupted() ? absl::CancelledError("interrupted before anything was changed")
                                : absl::OkStatus();
}

absl::Status Workbench::DownloadTo(const backup::StoredFile& file, const std::string& path) {
  std::ofstream out(path, std::ios::binary);
  absl::Status read = backup::ReadPieces(env_.repository, file, [&](std::string_view piece) {
    return out << piece ? Advance(piece.size()) : CannotWriteWorkFile(path);
  });
  out.close();
  return read.ok() && !out ? CannotWriteWorkFile(path) : read;
}

absl::StatusOr<std::string> Workbench::Download(const backup::StoredFile& file) {
  absl::StatusOr<std::string> path = env_.folder.NewPath(".rdb");
  if (!path.ok()) return path;
  if (absl::Status done = DownloadTo(file, *path); !done.ok()) return done;
  return path;
}

absl::StatusOr<bool> Workbench::WriteLog(const backup::Base& base,
                                         const std::vector<backup::ShardLog::Step>& steps,
                                         std::optional<int64_t> until_ms, const std::string& path) {
  const backup::ShardFolders folders(base.manifest.state.shard);
  ReplayLog log(base, until_ms);
  std::ofstream out(path, std::ios::binary);
  for (const backup::ShardLog::Step& step : steps) {
    const std::string name = absl::StrCat(folders.log, "/", step.segment.Name());
    const absl::StatusOr<std::string> bytes = env_.repository.Get(name);
    if (!bytes.ok()) return bytes.status();
    const std::optional<std::string> commands = log.Take(step, *bytes);
    if (!commands.has_value()) return env_.repository.Malformed(name);
    if (!(out << *commands)) break;
    if (absl::Status goes_on = Advance(bytes->size()); !goes_on.ok()) return goes_on;
  }
  out.close();
  if (!out) return CannotWriteWorkFile(path);
  return log.has_writes();
}

absl::StatusOr<std::string> Workbench::NewScratchFolder() {
  absl::StatusOr<std::string> folder = env_.folder.NewPath("");
  if (!folder.ok()) return folder;
  std::error_code ignored;
  std::filesystem::create_directory(*folder, ignored);
  if (!std::ofstream(absl::StrCat(*folder, "/", kScratchLog))) return CannotWriteWorkFile(*folder);
  return folder;
}

absl::StatusOr<std::string> Workbench::Load(const backup::StoredFile& file,
                                            const backup::ShardState& state,
                                            const std::string& folder) {
  const std::string result = folder + ".rdb";
  absl::Status done = DownloadTo(file, absl::StrCat(folder, "/", kScratchBase));
  if (done.ok()) done = RunScratchNode(folder, result, state, env_.scratch, env_.cli);
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
  if (!done.ok()) return done;
  return result;
}

absl::StatusOr<std::string> Workbench::Replay(const backup::Base& base,
                                              const std::vector<backup::ShardLog::Step>& steps,
                                              std::optional<int64_t> until_ms) {
  const absl::StatusOr<std::string> folder = NewScratchFolder();
  if (!folder.ok()) return folder.status();
  const absl::StatusOr<bool> changes =
      WriteLog(base, steps, until_ms, absl::StrCat(*folder, "/", kScratchLog));
  if (!changes.ok()) return changes.status();
  return *changes ? Load(base.manifest.file, base.manifest.state, *folder)
                  : Download(base.manifest.file);
}

absl::StatusOr<std::string> Workbench::Reload(const backup::StoredFile& file,
                                              const backup::ShardState& state) {
  const absl::StatusOr<std::string> folder = NewScratchFolder();
  return folder.ok() ? Load(file, state, *folder) : folder;
}

}  // namespace slotmesh::admin
