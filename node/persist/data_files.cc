#include "node/persist/data_files.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <limits>

#include "node/persist/output_file.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

namespace {

// After the append-only file could not be begun.
constexpr int64_t kAofRetryMillis = 1000;
// After a file could not be marked.
constexpr int64_t kMarkRetryMillis = 1000;
constexpr uint64_t kUnseen = std::numeric_limits<uint64_t>::max();
constexpr int64_t kLoadSliceNanos = 10'000'000;
constexpr uint64_t kBytesPerClockCheck = 64 << 10;

}  // namespace

void DataFiles::KeepGraphs(VectorGraphs& graphs, const BackgroundSave::Environment& saves) {
  rdb_.set_graphs(graphs);
  graph_file_.emplace(saves, graphs, aof_.remover(), log_);
}

absl::StatusOr<bool> DataFiles::BeginLoading(bool synced) {
  rdb_.NoteStart();
  aof_wanted_ = engine_.config.appendonly;
  rdb_at_aof_end_ = StampOf(engine_.config.dbfilename);
  absl::Status found = absl::NotFoundError("no append-only file");
  if (aof_wanted_) {
    const absl::StatusOr<bool> passes_over = PassesOverAof();
    if (!passes_over.ok()) return passes_over;
    if (!*passes_over) found = aof_.BeginLoading();
  }
  from_aof_ = found.ok();
  if (from_aof_ && graph_file_) graph_file_->BeginLoading();
  // Whoever turns the append-only file on in the configuration keeps the data of the RDB file.
  if (absl::IsNotFound(found) && !PassesOverRdb(synced)) found = rdb_.BeginLoading();
  if (!found.ok() && !absl::IsNotFound(found)) return found;
  return found.ok();
}

// Writes went on after it was turned off: to an RDB file, or to none.
absl::StatusOr<bool> DataFiles::PassesOverAof() {
  const Config& config = engine_.config;
  const std::optional<OutdatedMark> mark = FindOutdatedMark(aof_.manifest_path());
  if (!mark.has_value()) return false;
  const std::string rdb = StampOf(config.dbfilename);
  if (!rdb.empty() && rdb != mark->rdb_file) {
    log_.Notice(StrCat("The append-only file is not loaded: ", config.dbfilename,
                       " was saved after the last write to it."));
    return true;
  }
  constexpr std::string_view kOlder =
      "The append-only file is older than this node's last writes, which came after it had been "
      "turned off. ";
  if (!config.cluster_enabled || !mark->without_save_points) {
    log_.Warning(StrCat(kOlder, "It is loaded, because there is nothing newer."));
    return false;
  }
  const absl::StatusOr<std::string> list = aof_.KeepEarlierFiles();
  if (!list.ok()) return list.status();
  log_.Warning(StrCat(kOlder, "It is not loaded. Its files stay, and ", *list,
                      " lists them. To load them all the same, stop the node, rename that list to ",
                      aof_.manifest_path(), " and start the node."));
  return true;
}

bool DataFiles::PassesOverRdb(bool synced) {
  const Config& config = engine_.config;
  if (!config.cluster_enabled) return false;
  const std::optional<OutdatedMark> mark = FindOutdatedMark(config.dbfilename);
  if (!mark.has_value()) return false;
  rdb_marked_ = true;
  const std::string what = StrCat(config.dbfilename,
                                  " is older than this node's last writes, which no file has "
                                  "(there were no save points). ");
  if (mark->saved_by_command && !synced) {
    log_.Warning(StrCat(what, "It is loaded, because SAVE or BGSAVE made it."));
    return false;
  }
  log_.Warning(StrCat(what, "It is not loaded. To load it all the same, stop the node, remove ",
                      MarkPath(config.dbfilename), " and start the node."));
  return true;
}

bool DataFiles::Mark(const std::string& path, const OutdatedMark& mark, PacedWriter& syncer) {
  const absl::Status status = MarkOutdated(path, mark);
  if (status.ok()) {
    syncer.Store([path, &log = log_] {
      if (const absl::Status synced = SyncOutdatedMark(path); !synced.ok()) {
        log.Warning(StrCat("A power loss may bring back the old data of ", path, ": ",
                           ToStd(synced.message())));
      }
      return true;  // After a failed sync, a retry would succeed without writing anything.
    });
    return true;
  }
  next_mark_ms_ = engine_.now_ms + kMarkRetryMillis;
  changes_seen_ = kUnseen;
  log_.Warning(StrCat(
      "Cannot note that ", path,
      " is older than the data: a restart may bring old data back: ", ToStd(status.message())));
  return false;
}

void DataFiles::NoteChanges() {
  if (engine_.now_ms < next_mark_ms_) return;
  changes_seen_ = engine_.stats.keyspace_changes;
  const Config& config = engine_.config;
  const bool save_points = rdb_.has_save_points();
  if (std::exchange(rdb_number_, rdb_.saves()) != rdb_.saves()) {
    rdb_marked_ = false;
    saved_by_command_ = !save_points;
    // The mark of the replaced file has no effect, but it would mislead an operator.
    if (!FindOutdatedMark(config.dbfilename).has_value()) RemoveOutdatedMark(config.dbfilename);
  }
  // A server alone loads it anyway.
  if (!rdb_marked_ && changes_seen_ > 0 && !save_points && config.cluster_enabled) {
    rdb_marked_ =
        Mark(config.dbfilename, {.saved_by_command = saved_by_command_}, rdb_mark_syncer_);
  }
  if (std::exchange(aof_number_, aof_.rewrites()) != aof_.rewrites()) aof_marked_ = false;
  if (!aof_marked_ && aof_.left_behind()) {
    aof_marked_ =
        Mark(aof_.manifest_path(),
             {.without_save_points = !save_points, .rdb_file = rdb_at_aof_end_}, aof_mark_syncer_);
  }
}

absl::StatusOr<bool> DataFiles::StepLoading() {
  const int64_t begin = engine_.clock.MonotonicNanos();
  const auto slice = static_cast<uint64_t>(engine_.config.loading_process_events_interval_bytes);
  uint64_t left = slice;
  while (true) {
    const uint64_t bytes = std::min(left, kBytesPerClockCheck);
    const absl::StatusOr<bool> done = from_aof_ ? StepAof(bytes) : rdb_.StepLoading(bytes);
    if (!done.ok() || *done) return done;
    left -= bytes;
    if (left == 0 || engine_.clock.MonotonicNanos() - begin >= kLoadSliceNanos) return false;
  }
}

absl::StatusOr<bool> DataFiles::StepAof(size_t bytes) {
  if (graph_file_ && !graph_file_->StepLoading(bytes)) return false;
  absl::StatusOr<bool> done = aof_.StepLoading(bytes);
  if (graph_file_ && done.value_or(false)) graph_file_->EndLoading();
  return done;
}

absl::Status DataFiles::Begin() {
  const bool on = engine_.config.appendonly;
  // Turned on meanwhile: files of an earlier time may be there, which stay until a rewrite is done.
  const absl::Status status = !on ? absl::OkStatus() : aof_wanted_ ? aof_.Begin() : aof_.TurnOn();
  if (!aof_.left_behind()) RemoveOutdatedMark(aof_.manifest_path());
  engine_.loading.End();
  return status;
}

absl::Status DataFiles::SwitchAof(bool on) {
  if (on) return aof_.TurnOn();
  TurnOffAof();
  return absl::OkStatus();
}

void DataFiles::TurnOffAof() {
  if (!aof_.left_behind()) rdb_at_aof_end_ = StampOf(engine_.config.dbfilename);
  aof_.TurnOff();
}

absl::Status DataFiles::BeginReplacing(const std::string& path, bool keep) {
  if (const absl::Status readable = rdb_.CheckHeaderOf(path); !readable.ok()) return readable;
  const std::string& own = engine_.config.dbfilename;
  (void)rdb_.CancelBackgroundSave();  // It would put another file there.
  if (!aof_.left_behind()) rdb_at_aof_end_ = StampOf(own);
  if (keep && std::rename(path.c_str(), own.c_str()) != 0) {
    return absl::UnavailableError(
        StrCat("Failed trying to rename the temp DB into ", own, ": ", std::strerror(errno)));
  }
  if (keep) {
    // The copy is in place, so a failure here is no reason to ask for another.
    if (const absl::Status synced = SyncDirectoryOf(own); !synced.ok()) {
      log_.Warning(
          StrCat("A power loss may bring back the earlier ", own, ": ", ToStd(synced.message())));
    }
    rdb_marked_ = saved_by_command_ = false;
    RemoveOutdatedMark(own);  // The copy may be the same, byte for byte, as the file before.
  }
  const absl::Status status = rdb_.BeginLoadingCopy(keep ? own : path);
  if (!status.ok()) return status;
  aof_.TurnOff();
  from_aof_ = false;
  old_data_kept_ = false;
  copy_is_own_file_ = keep;
  return status;
}

absl::StatusOr<bool> DataFiles::StepReplacing() {
  const absl::StatusOr<bool> done = StepLoading();
  // With such a file the node would not start again.
  if (!done.ok() && copy_is_own_file_) (void)std::remove(engine_.config.dbfilename.c_str());
  return done;
}

void DataFiles::BeginArriving(OldData old, uint64_t total) {
  old_data_kept_ = old != OldData::kGoes;
  if (!old_data_kept_) TurnOffAof();
  rdb_.BeginArriving(old, total);
}

void DataFiles::RemoveCopy() {
  const Config& config = engine_.config;
  if (!std::exchange(copy_is_own_file_, false) || !config.rdb_del_sync_files) return;
  if (config.appendonly || rdb_.has_save_points()) return;
  (void)aof_.remover().Remove(config.dbfilename);
}

absl::StatusOr<FileNotes> DataFiles::EndReplacing() {
  RemoveCopy();
  const absl::Status status = rdb_.EndCopy();
  if (!status.ok() && old_data_kept_) return status;
  changes_seen_ = engine_.stats.keyspace_changes;
  if (old_data_kept_) TurnOffAof();
  BeginAofAnew();
  if (!status.ok()) return status;
  return rdb_.loaded_notes();
}

void DataFiles::AbortReplacing() {
  rdb_.AbortCopy();
  if (!old_data_kept_) BeginAofAnew();
}

// With what is there now, nothing perhaps.
void DataFiles::BeginAofAnew() {
  aof_to_begin_ = engine_.config.appendonly;
  BeginAof();
}

void DataFiles::BeginAof() {
  if (!aof_to_begin_ || engine_.now_ms < next_aof_try_ms_) return;
  next_aof_try_ms_ = engine_.now_ms + kAofRetryMillis;
  aof_to_begin_ = engine_.config.appendonly && !aof_.TurnOn().ok();
}

void DataFiles::Tick() {
  if (engine_.loading.active) return;
  if (has_changed()) NoteChanges();
  BeginAof();
  rdb_.Tick();
  aof_.Tick();
  if (graph_file_) graph_file_->Tick();
}

void DataFiles::Close() {
  aof_.Close();
  if (graph_file_) graph_file_->Close();
}

}  // namespace slotmesh::node
