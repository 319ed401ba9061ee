#include "node/persist/aof_files.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "node/engine/flush.h"
#include "node/engine/server_observer.h"
#include "node/journal/audience_scope.h"
#include "node/persist/index_notes.h"
#include "node/persist/output_file.h"
#include "node/persist/whole_databases.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

constexpr size_t kReloadStepBytes = 4096;  // Between which progress is told.
constexpr int64_t kRewriteRetryMillis = 10'000;
constexpr int64_t kRetryWhileRefusingMillis = 1000;

// All files of a manifest, once another one takes its place.
std::vector<AofFile> HistoryOf(const AofManifest& manifest) {
  std::vector<AofFile> files = manifest.history;
  if (manifest.base) files.push_back(*manifest.base);
  files.insert(files.end(), manifest.increments.begin(), manifest.increments.end());
  return files;
}

}  // namespace

AofFiles::AofFiles(Environment environment)
    : env_(std::move(environment)),
      folder_(env_.engine.config),
      log_(env_.engine.journal, env_.engine.config, [this] { return env_.engine.now_ms; }) {
  log_.set_others_write([this] { return DiskBusy(); });
  log_.set_replication_id(env_.replication_id);
}

RdbNotes AofFiles::Notes() const {
  RdbNotes notes = {
      .aux = {{"redis-ver", std::string(kRdbWriter)}, {"redis-bits", "64"}, {"aof-base", "1"}},
      .functions = env_.functions.Texts(),
      .unix_seconds = env_.engine.config.aof_timestamp_enabled ? env_.engine.now_ms / 1000 : 0};
  AppendRecordNotes(env_.engine.keyspace, &notes.aux);
  // A cluster does not journal the later changes of its indexes.
  if (!env_.engine.keyspace.cluster()) AppendIndexNotes(env_.engine.keyspace, &notes.aux);
  return notes;
}

SnapshotForm AofFiles::FormOfBase() const {
  return env_.engine.config.aof_use_rdb_preamble ? SnapshotForm::kRdb : SnapshotForm::kCommands;
}

AofLoadOptions AofFiles::LoadOptions(bool mend) const {
  const Config& config = env_.engine.config;
  const auto corrupt = static_cast<uint64_t>(config.aof_load_corrupt_tail_max_size);
  return {.directory = config.appenddirname,
          .mend_tail = mend && config.aof_load_truncated,
          .corrupt_tail_max = mend ? corrupt : 0,
          .on_error =
              [&log = env_.log](std::string_view command, std::string_view error) {
                log.Warning(
                    StrCat("== CRITICAL == This server is sending an error to its "
                           "AOF-loading-client: '",
                           error, "' after processing the command '", command, "'"));
              },
          .slot_commands = env_.slot_commands,
          .warn = [&log = env_.log](const std::string& line) { log.Warning(line); }};
}

absl::Status AofFiles::BeginLoading() {
  folder_.EndAttempt();
  absl::StatusOr<AofManifest> manifest = folder_.Read();
  if (absl::IsNotFound(manifest.status())) {
    const absl::Status lost = folder_.CheckNothingIsThere();
    if (!lost.ok()) return lost;
  }
  const absl::StatusOr<bool> moved = folder_.AdoptSingleFile();
  if (!moved.ok()) return moved.status();
  if (*moved) env_.log.Notice("Successfully migrated an old-style AOF configuration");
  manifest = folder_.Read();
  if (!manifest.ok()) return manifest.status();
  Engine& engine = env_.engine;
  loader_ = std::make_unique<AofLoader>(*std::move(manifest), LoadOptions(/*mend=*/true), engine,
                                        env_.dispatcher, env_.functions);
  const absl::Status opened = loader_->Open();
  if (!opened.ok()) return opened;
  engine.loading.Begin(engine.now_ms, loader_->total_bytes());
  return absl::OkStatus();
}

absl::StatusOr<std::string> AofFiles::KeepEarlierFiles() {
  keeps_earlier_ = true;
  return folder_.CopyManifest();
}

absl::StatusOr<bool> AofFiles::Step(AofLoader& loader, size_t bytes) {
  LoadProgress& progress = env_.engine.loading;
  const bool in_preamble = loader.in_preamble();
  const absl::StatusOr<bool> done = loader.Step(bytes);
  progress.loaded_bytes = loader.loaded_bytes();
  progress.memory_of_writer = loader.memory_of_writer();
  if (done.ok() && !*done) {
    const uint64_t all = std::max<uint64_t>(progress.total_bytes, 1);
    Tell(env_.engine, &ServerObserver::OnLoadingProgress, !in_preamble,
         static_cast<int>(progress.loaded_bytes * 1024 / all));
  }
  return done;
}

absl::StatusOr<bool> AofFiles::StepLoading(size_t bytes) {
  const absl::StatusOr<bool> done = Step(*loader_, bytes);
  if (done.ok() && !*done) return false;
  if (done.ok()) EndLoading();
  loader_.reset();
  return done;
}

void AofFiles::EndLoading() {
  Engine& engine = env_.engine;
  const AofLoaded& loaded = loader_->loaded();
  if (loaded.bytes_cut > 0) {
    env_.log.Warning(StrCat("The last append-only file could not be read to its end: its last ",
                            loaded.bytes_cut, " bytes were cut off."));
  }
  manifest_ = loader_->manifest();
  loaded_ = loaded;
  complete_ = true;
  base_bytes_ = loaded.base_bytes;
  // Offsets keep growing across restarts, so an older copy of the files has a lower one.
  engine.journal.set_offset(loaded.replication_offset);
  engine.stats.keyspace_changes = 0;
  const double seconds =
      static_cast<double>(engine.clock.WallMicros() / 1000 - engine.loading.begin_ms) / 1000;
  env_.log.Notice(absl::StrFormat("DB loaded from append only file: %.3f seconds, %d commands",
                                  seconds, loaded.commands));
}

absl::Status AofFiles::Begin() {
  if (!complete_) return BeginAnew();
  const bool goes_on = !manifest_.increments.empty();
  if (!goes_on) {
    manifest_.increments.push_back(folder_.NextIncrement(manifest_));
  }
  const std::string path = folder_.Path(manifest_.increments.back().name);
  absl::StatusOr<std::shared_ptr<AppendFile>> file =
      goes_on ? OpenAppendFile(path) : CreateAppendFile(path);
  if (!file.ok()) return file.status();
  const absl::Status written = goes_on ? absl::OkStatus() : folder_.Write(manifest_);
  if (!written.ok()) return written;
  log_.Use(*std::move(file));
  if (loaded_.from_valkey) log_.SignNextWrite();
  log_.NoteOnDisk(env_.engine.journal.offset());
  RemoveHistory();
  return absl::OkStatus();
}

// With the data that is there as base, while nobody waits. What a manifest names is of an earlier
// time, and goes once the new files are there.
absl::Status AofFiles::BeginAnew() {
  absl::Status status = folder_.Make();
  if (!status.ok()) return status;
  const AofManifest old = ReadEarlier();
  const AofFile base = folder_.NextBase(old);
  const AofFile increment = folder_.NextIncrement(old);
  status = folder_.Announce({base, increment});
  if (!status.ok()) return status;
  manifest_ = AofManifest{.base = base, .increments = {increment}};
  if (!keeps_earlier_) manifest_.history = HistoryOf(old);
  absl::StatusOr<std::unique_ptr<OutputFile>> file =
      CreateOutputFile(folder_.Path(base.name), folder_.temporary_base_path(), false);
  if (!file.ok()) return file.status();
  using Save = ServerObserver::Save;
  Tell(env_.engine, &ServerObserver::OnSave, Save::kAofNow);
  status = SaveRdb(env_.engine.keyspace, *std::move(file), Notes(),
                   {.form = FormOfBase(), .modules = env_.engine.type_settings.module_values},
                   env_.snapshots.buffers());
  Tell(env_.engine, &ServerObserver::OnSave, status.ok() ? Save::kEnded : Save::kFailed);
  if (!status.ok()) return status;
  absl::StatusOr<std::shared_ptr<AppendFile>> log = CreateAppendFile(folder_.Path(increment.name));
  if (!log.ok()) return log.status();
  status = folder_.Write(manifest_);
  if (!status.ok()) return status;
  folder_.EndAttempt();
  complete_ = true;
  env_.engine.journal.NoteCopy();
  log_.Use(*std::move(log));
  log_.NoteOnDisk(env_.engine.journal.offset());
  RemoveHistory();
  return absl::OkStatus();
}

absl::Status AofFiles::TurnOn() {
  if (log_.on() || rewriting_ != nullptr) return absl::OkStatus();
  complete_ = false;
  return Rewrite() ? absl::OkStatus() : absl::UnavailableError("cannot begin: see the log");
}

void AofFiles::TurnOff() {
  loaded_ = {};
  (void)log_.SyncNow();
  log_.Stop();
  GiveUpRewrite();
  complete_ = false;
  spoilt_ = absl::OkStatus();
  Judge();
}

void AofFiles::GiveUpRewrite() {
  if (rewriting_ == nullptr) return;
  // In the words that tools know; the child is a thread here.
  env_.log.Notice("Killing AOF child: the rewrite of the append only file is given up");
  rewriting_.reset();
  folder_.EndAttempt();
}

void AofFiles::Judge() {
  const absl::Status& status = health();
  if (status.ok() == well_) return;
  well_ = status.ok();
  if (well_) {
    env_.refusal.SetAof("");
    env_.log.Warning("AOF write error looks solved. The server can write again.");
    return;
  }
  env_.refusal.SetAof(StrCat(errors::kMisconfAof, ToStd(status.message())));
  env_.log.Warning(StrCat("Error writing to the AOF file: ", ToStd(status.message()),
                          ". Writes are refused until that has passed."));
}

// Only a base of a later moment helps: one that is being written would need the spoilt file.
void AofFiles::NoteSpoilt() {
  spoilt_ = log_.status();
  complete_ = false;
  GiveUpRewrite();
  env_.log.Warning("What the AOF file has on disk is not known any more: all is written anew.");
}

bool AofFiles::Flush() {
  if (!log_.on()) return true;
  Engine& engine = env_.engine;
  const bool timed = log_.buffered() > 0;  // A turn without writes does not read the clock.
  const int64_t begin_ns = timed ? engine.clock.MonotonicNanos() : 0;
  const bool written = log_.Flush(engine.now_ms);
  if (timed) {
    engine.stats.loop.aof_micros +=
        static_cast<uint64_t>((engine.clock.MonotonicNanos() - begin_ns) / kNanosPerMicro);
  }
  if (log_.spoilt() && spoilt_.ok()) NoteSpoilt();
  Judge();
  return written && (spoilt_.ok() || engine.config.appendfsync != Fsync::kAlways);
}

void AofFiles::Close() {
  if (log_.on()) env_.log.Notice("Calling fsync() on the AOF file.");
  const absl::Status status = log_.SyncNow();
  if (!status.ok()) {
    env_.log.Warning(StrCat("Error writing to the AOF file: ", ToStd(status.message())));
  }
}

bool AofFiles::HasGrown() const {
  const Config& config = env_.engine.config;
  const uint64_t size = old_bytes_ + log_.size() + base_bytes_;
  if (config.auto_aof_rewrite_percentage <= 0) return false;
  if (size < static_cast<uint64_t>(config.auto_aof_rewrite_min_size)) return false;
  const uint64_t base = std::max<uint64_t>(base_bytes_, 1);
  return (size - base_bytes_) * 100 / base >=
         static_cast<uint64_t>(config.auto_aof_rewrite_percentage);
}

void AofFiles::Tick() {
  (void)Flush();
  if (rewriting_ != nullptr) return rewriting_->save->StepSoon();
  if (!log_.on()) return;
  const int64_t rest = spoilt_.ok() ? kRewriteRetryMillis : kRetryWhileRefusingMillis;
  if (!last_rewrite_ok_ && env_.engine.now_ms - last_failure_ms_ < rest) return;
  // Staged data of a slot move is in the file but not in the keyspace. A new base would have to
  // write all of it again.
  const bool waits = env_.engine.role->StagesMoves();
  if (!spoilt_.ok() || (!waits && HasGrown())) (void)Rewrite();
}

bool AofFiles::Rewrite() {
  if (rewriting_ != nullptr) return false;
  // What an earlier time left stays until the new files are there.
  if (!log_.on()) manifest_ = ReadEarlier();
  const absl::Status status = BeginRewrite();
  if (!status.ok()) EndRewrite(status);
  return true;
}

absl::Status AofFiles::BeginRewrite() {
  const absl::Status made = folder_.Make();
  if (!made.ok()) return made;
  const AofFile base = folder_.NextBase(manifest_);
  const AofFile increment = folder_.NextIncrement(manifest_);
  const absl::Status announced = folder_.Announce({base, increment});
  if (!announced.ok()) return announced;
  absl::StatusOr<std::unique_ptr<OutputFile>> file =
      CreateOutputFile(folder_.Path(base.name), folder_.temporary_base_path(),
                       env_.engine.config.aof_rewrite_incremental_fsync);
  if (!file.ok()) return file.status();
  rewriting_ = std::make_unique<Rewriting>();
  rewriting_->base = base;
  rewriting_->increment = increment;
  rewriting_->save = std::make_unique<BackgroundSave>(
      BackgroundSave::Environment{env_.engine, env_.snapshots, env_.post, env_.post_after},
      BackgroundSave::Job{.file = *std::move(file),
                          .notes = [this] { return Notes(); },
                          .form = FormOfBase(),
                          .event = ServerObserver::Save::kAof,
                          .may_begin =
                              [this] {
                                if (rdb_busy_ != nullptr && rdb_busy_()) return false;
                                return log_.SyncAhead();
                              },
                          .on_begin = [this] { return Cut(); },
                          .on_end =
                              [this](const absl::Status& status) {
                                EndRewrite(status.ok() ? Replace() : status);
                              }});
  return absl::OkStatus();
}

// The snapshot's moment: what comes after it goes into a new increment.
absl::Status AofFiles::Cut() {
  env_.log.Notice("Background append only file rewriting started");
  rewriting_->after.base = rewriting_->base;
  rewriting_->offset = env_.engine.journal.offset();
  // BGREWRITEAOF works without appendonly too: then nothing goes on behind the base.
  return env_.engine.config.appendonly ? GoOnInNext() : absl::OkStatus();
}

absl::Status AofFiles::GoOnInNext() {
  const AofFile& next = rewriting_->increment;
  absl::StatusOr<std::shared_ptr<AppendFile>> file = CreateAppendFile(folder_.Path(next.name));
  if (!file.ok()) return file.status();
  const absl::Status flushed = log_.SyncNow();
  if (!flushed.ok() && spoilt_.ok()) return flushed;
  rewriting_->after.increments = {next};
  AofManifest meanwhile = manifest_;
  meanwhile.increments.push_back(next);
  if (complete_) {
    const absl::Status written = folder_.Write(meanwhile);
    if (!written.ok()) return written;
  }
  old_bytes_ += log_.size();
  manifest_ = std::move(meanwhile);
  env_.engine.journal.NoteCopy();
  log_.Use(*std::move(file));
  return absl::OkStatus();
}

// The new base is on disk: the manifest names it instead of what came before.
absl::Status AofFiles::Replace() {
  AofManifest after = rewriting_->after;
  after.history = HistoryOf(manifest_);
  std::erase_if(after.history, [&after](const AofFile& file) {
    return !after.increments.empty() && after.increments.front() == file;
  });
  const absl::Status written = folder_.Write(after);
  if (!written.ok()) return written;
  folder_.EndAttempt();
  manifest_ = std::move(after);
  complete_ = true;
  spoilt_ = absl::OkStatus();
  Judge();
  if (log_.on()) log_.NoteOnDisk(rewriting_->offset);
  base_bytes_ = rewriting_->save->bytes_written();
  old_bytes_ = 0;
  RemoveHistory();
  return absl::OkStatus();
}

// Of files that the manifest on disk names; none if it names none that anybody could read.
AofManifest AofFiles::ReadEarlier() const {
  const absl::StatusOr<AofManifest> earlier = folder_.Read();
  return earlier.ok() ? *earlier : AofManifest();
}

void AofFiles::RemoveHistory() {
  if (manifest_.history.empty() || env_.engine.config.aof_disable_auto_gc) return;
  for (const AofFile& file : manifest_.history) (void)remover_.Remove(folder_.Path(file.name));
  manifest_.history.clear();
  const absl::Status written = folder_.Write(manifest_);
  if (!written.ok()) env_.log.Warning(ToStd(written.message()));
}

void AofFiles::EndRewrite(const absl::Status& status) {
  last_rewrite_ok_ = status.ok();
  // None if not even the file could be created.
  last_rewrite_s_ = rewriting_ == nullptr ? 0 : rewriting_->save->seconds();
  last_cow_bytes_ = rewriting_ == nullptr ? 0 : rewriting_->save->cow_bytes();
  rewriting_.reset();
  if (status.ok()) {
    ++rewrites_;
    failures_in_a_row_ = 0;
    env_.log.Notice("Background AOF rewrite finished successfully");
    return;
  }
  last_failure_ms_ = env_.engine.now_ms;
  ++failures_in_a_row_;
  env_.log.Warning(StrCat("Background AOF rewrite failed: ", ToStd(status.message())));
  // Turned on, but never begun: nothing on disk would give the data back.
  if (!complete_ && spoilt_.ok() && log_.on()) log_.Stop();
  folder_.EndAttempt();
}

absl::Status AofFiles::Reload() {
  if (log_.on() && !complete_) {
    return absl::FailedPreconditionError("the append-only file is being begun");
  }
  const absl::Status written = log_.SyncNow();
  if (!written.ok()) return written;
  const absl::StatusOr<AofManifest> manifest = log_.on() ? manifest_ : folder_.Read();
  if (!manifest.ok()) return manifest.status();
  AofLoader loader(*manifest, LoadOptions(/*mend=*/false), env_.engine, env_.dispatcher,
                   env_.functions);
  const absl::Status opened = loader.Open();
  if (!opened.ok()) return opened;
  using Loading = ServerObserver::Loading;
  FlushKeyspace(env_.engine, /*in_background=*/false);
  env_.functions.Clear();
  // Others are heard while a script runs for long.
  env_.engine.loading.Begin(env_.engine.now_ms, loader.total_bytes());
  Tell(env_.engine, &ServerObserver::OnLoading, Loading::kAof);
  absl::StatusOr<bool> done = false;
  while (done.ok() && !*done) {
    {
      // Replicas, backups and slot moves have had these writes when they first ran.
      const AudienceScope nobody(env_.engine.journal, Audience::kNobody);
      done = Step(loader, kReloadStepBytes);
    }
    env_.report_progress();
  }
  env_.engine.loading.End();
  Tell(env_.engine, &ServerObserver::OnLoading, done.ok() ? Loading::kEnded : Loading::kFailed);
  if (done.ok() && env_.slot_commands != nullptr) env_.slot_commands->EndMoves();
  return done.status();
}

bool AofFiles::DiskBusy() const {
  return (rewriting_ != nullptr && rewriting_->save->begun()) ||
         (rdb_busy_ != nullptr && rdb_busy_());
}

bool AofFiles::WaitsForAnother() const {
  const bool busy = env_.snapshots.running() > 0 || (rdb_busy_ != nullptr && rdb_busy_());
  return !rewriting_->save->begun() && busy;
}

AofStatus AofFiles::Status() const {
  AofStatus status{
      .on = log_.on(),
      .rewriting = rewriting_ != nullptr && !WaitsForAnother(),
      .beginning = rewriting_ != nullptr && !complete_ && env_.engine.config.appendonly,
      .scheduled = rewriting_ != nullptr && WaitsForAnother(),
      .last_rewrite_ok = last_rewrite_ok_,
      .last_write_ok = health().ok(),
      .last_rewrite_seconds = last_rewrite_s_,
      .rewrites = rewrites_,
      .failures_in_a_row = failures_in_a_row_,
      .base_bytes = base_bytes_,
      .bytes = base_bytes_ + old_bytes_ + log_.size(),
      .buffered_bytes = log_.buffered(),
      .buffer_memory_bytes = log_.memory_bytes(),
      .syncing = log_.syncing(),
      .syncs_awaited = log_.syncs_awaited(),
      .last_cow_bytes = last_cow_bytes_};
  if (rewriting_ != nullptr) status.current_rewrite_seconds = rewriting_->save->seconds();
  return status;
}

}  // namespace slotmesh::node
