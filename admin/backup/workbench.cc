#include "admin/backup/workbench.h"

#include <fstream>

#include "absl/strings/str_cat.h"
#include "admin/backup/replay_log.h"
#include "admin/repository/names.h"
#include "admin/repository/stored_file.h"
#include "slots/base/status_macros.h"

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
  RETURN_IF_ERROR(DownloadTo(file, *path));
  return path;
}

absl::StatusOr<std::string> Workbench::Replay(const backup::Base& base,
                                              const std::vector<backup::ShardLog::Step>& steps,
                                              std::optional<int64_t> until_ms) {
  absl::StatusOr<std::string> path = Download(base.manifest.file);
  return path.ok() ? ReplayOnto(*path, base, steps, until_ms) : path;
}

absl::StatusOr<std::string> Workbench::ReplayOnto(const std::string& path, const backup::Base& base,
                                                  const std::vector<backup::ShardLog::Step>& steps,
                                                  std::optional<int64_t> until_ms) {
  ScratchNode node(path + ".node", env_.scratch, env_.cli);
  const backup::ShardFolders folders(base.manifest.state.shard);
  ReplayLog log(base, until_ms);
  std::string unsent;  // The node starts with the first write, so an idle shard needs none.
  for (const backup::ShardLog::Step& step : steps) {
    const std::string name = absl::StrCat(folders.log, "/", step.segment.Name());
    ASSIGN_OR_RETURN(const std::string bytes, env_.repository.Get(name));
    std::optional<std::string> commands = log.Take(step, bytes);
    if (!commands.has_value()) return env_.repository.Malformed(name);
    unsent = std::move(commands->insert(0, unsent));
    absl::Status fed = Advance(bytes.size());
    if (fed.ok() && log.has_writes() && !node.started())
      fed = node.Start(path, base.manifest.state);
    if (fed.ok() && node.started()) fed = node.Feed(std::exchange(unsent, {}));
    if (!fed.ok()) return fed;
  }
  if (node.started()) RETURN_IF_ERROR(node.Save(path));
  return path;
}

absl::StatusOr<std::string> Workbench::Reload(const backup::StoredFile& file,
                                              const backup::ShardState& state) {
  absl::StatusOr<std::string> path = Download(file);
  if (!path.ok()) return path;
  ScratchNode node(*path + ".node", env_.scratch, env_.cli);
  absl::Status saved = node.Start(*path, state);
  if (saved.ok()) saved = node.Save(*path);
  return saved.ok() ? path : saved;
}

}  // namespace slotmesh::admin
