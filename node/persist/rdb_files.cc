#include "node/persist/rdb_files.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "node/engine/flush.h"
#include "node/engine/server_observer.h"
#include "node/engine/shard_role.h"
#include "node/persist/index_notes.h"
#include "node/persist/whole_databases.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

// A save point is not tried again sooner after a failure.
constexpr int64_t kSaveRetryMillis = 5000;

}  // namespace

RdbFiles::RdbFiles(Environment environment) : env_(std::move(environment)) {}

absl::StatusOr<std::unique_ptr<OutputFile>> RdbFiles::Create() const {
  return env_.create(env_.engine.config.dbfilename);
}

RdbNotes RdbFiles::Notes() const {
  RdbNotes notes;
  notes.aux = {{"redis-ver", std::string(kRdbWriter)},
               {"redis-bits", "64"},
               {"ctime", StrCat(env_.engine.now_ms / kMillisPerSecond)},
               {"used-mem", StrCat(env_.engine.used_memory_bytes)},
               {"aof-base", "0"}};
  if (env_.origin != nullptr) {
    for (auto& note : env_.origin()) notes.aux.push_back(std::move(note));
  }
  AppendRecordNotes(env_.engine.keyspace, &notes.aux);
  AppendIndexNotes(env_.engine.keyspace, &notes.aux);
  notes.functions = env_.functions.Texts();
  notes.graphs = graphs_;
  return notes;
}

// `live`: the keys are seen as they come.
RdbLoadOptions RdbFiles::Options(bool live, bool replace, bool keep_expired) const {
  Engine& engine = env_.engine;
  return {.type_settings = engine.type_settings,
          .now = engine.now_ms,
          .keep_expired = keep_expired,
          .keep_expired_with = kHistoryNote,
          .check_checksum = engine.config.rdbchecksum,
          .any_version = engine.config.rdb_version_check == RdbVersionCheck::kRelaxed,
          .replace = replace,
          .on_key =
              [&engine, live](int database, std::string_view key) {
                if (live) engine.notifier.Notify(kNotifyLoaded, "loaded", key, database);
              },
          .on_empty =
              [&log = env_.log](std::string_view key) {
                const std::string shown =
                    absl::Utf8SafeCHexEscape(ToAbsl(key.substr(0, kKeyShownMax)));
                log.Notice(StrCat("Loading the RDB file: skipping empty key: ", shown));
              },
          .warn = [&log = env_.log](const std::string& line) { log.Warning(line); }};
}

absl::Status RdbFiles::CheckHeaderOf(const std::string& path) const {
  const absl::StatusOr<MappedFile> file = MappedFile::Open(path);
  if (!file.ok()) return file.status();
  return CheckRdbHeader(file->bytes(),
                        env_.engine.config.rdb_version_check == RdbVersionCheck::kRelaxed);
}

absl::Status RdbFiles::Open(const std::string& path, bool replace, bool keep_expired) {
  absl::StatusOr<MappedFile> file = MappedFile::Open(path);
  if (!file.ok()) return file.status();
  loading_ = std::make_unique<Loading>(path, *std::move(file), env_.engine.keyspace,
                                       Options(/*live=*/true, replace, keep_expired));
  loading_->begin_ns = env_.engine.clock.MonotonicNanos();
  return absl::OkStatus();
}

absl::Status RdbFiles::BeginLoading() {
  // A replica's keys are its primary's to remove.
  const bool keep_expired = !env_.engine.config.replicaof_host.empty();
  const absl::Status status = Open(env_.engine.config.dbfilename, /*replace=*/false, keep_expired);
  if (status.ok()) env_.engine.loading.Begin(env_.engine.now_ms, loading_->file.bytes().size());
  return status;
}

absl::Status RdbFiles::BeginLoadingCopy(const std::string& path) {
  const absl::Status status = Open(path, /*replace=*/false, /*keep_expired=*/true);
  if (!status.ok()) return status;
  env_.engine.loading.Begin(env_.engine.now_ms, loading_->file.bytes().size());
  FlushForCopy(env_.engine);
  env_.functions.Clear();
  return absl::OkStatus();
}

void RdbFiles::BeginArriving(OldData old, uint64_t total) {
  const bool live = old == OldData::kGoes;
  if (live) {
    (void)CancelBackgroundSave();
    env_.functions.Clear();
  }
  arriving_since_ns_ = env_.engine.clock.MonotonicNanos();
  arriving_ = std::make_unique<ArrivingCopy>(
      env_.engine, old, total, Options(live, /*replace=*/false, /*keep_expired=*/true));
}

absl::Status RdbFiles::EndCopy() {
  const std::unique_ptr<ArrivingCopy> arrived = std::move(arriving_);
  if (arrived == nullptr) {
    env_.engine.loading.End();
    return absl::OkStatus();
  }
  const std::vector<std::string> libraries = env_.functions.Texts();
  env_.functions.Clear();
  const absl::Status status = env_.functions.Load(arrived->loaded().functions, /*replace=*/true);
  if (!status.ok()) {
    arrived->Discard();
    env_.functions.Clear();
    (void)env_.functions.Load(libraries, /*replace=*/true);
    return status;
  }
  (void)CancelBackgroundSave();
  arrived->PutInPlace();
  NoteLoaded(arrived->loaded(), arriving_since_ns_);
  ++env_.engine.stats.keyspace_changes;  // No file holds it.
  return status;
}

void RdbFiles::AbortCopy() {
  if (const std::unique_ptr<ArrivingCopy> arriving = std::move(arriving_)) {
    return arriving->Discard();
  }
  loading_.reset();
  FlushForCopy(env_.engine);
  env_.functions.Clear();
  env_.engine.loading.End();
}

absl::StatusOr<bool> RdbFiles::StepLoading(size_t bytes) {
  RdbLoader& loader = loading_->loader;
  LoadProgress& progress = env_.engine.loading;
  loader.set_key_delay(env_.engine.config.key_load_delay);
  absl::StatusOr<bool> done = loader.Step(bytes);
  progress.loaded_bytes = loader.position();
  progress.memory_of_writer = MemoryOfWriter(loader.loaded());
  if (done.ok() && !*done) {
    const uint64_t all = std::max<uint64_t>(progress.total_bytes, 1);
    Tell(env_.engine, &ServerObserver::OnLoadingProgress, false,
         static_cast<int>(progress.loaded_bytes * 1024 / all));
    return false;
  }
  const absl::Status status = done.ok() ? EndLoading() : InFile(done.status());
  loading_.reset();
  if (!status.ok()) return status;
  return true;
}

absl::Status RdbFiles::InFile(const absl::Status& status) const {
  return absl::Status(status.code(), StrCat(loading_->path, ": ", ToStd(status.message())));
}

absl::Status RdbFiles::EndLoading() {
  RdbLoaded& loaded = loading_->loader.loaded();
  const absl::Status whole = CheckWhole(loaded, loading_->file.bytes().size());
  if (!whole.ok()) return InFile(whole);
  const absl::Status functions = env_.functions.Load(loaded.functions, loading_->replace_libraries);
  if (functions.ok()) NoteLoaded(loaded, loading_->begin_ns);
  return functions;
}

void RdbFiles::NoteLoaded(RdbLoaded& loaded, int64_t begin_ns) {
  loaded_notes_ = loaded.aux;
  RestoreIndexNotes(loaded.aux, env_.engine.keyspace,
                    [this](const std::string& line) { env_.log.Warning(line); });
  if (graphs_ != nullptr) graphs_->Restore(std::move(loaded.graph_pieces));
  for (const auto& [name, slots] : loaded.imports) {
    if (env_.slot_commands != nullptr) env_.slot_commands->NoteImport(name, slots);
  }
  keys_loaded_ = loaded.keys;
  keys_expired_ = loaded.expired;
  env_.engine.stats.keyspace_changes = 0;
  const double seconds = static_cast<double>(env_.engine.clock.MonotonicNanos() - begin_ns) / 1e9;
  env_.log.Notice(StrCat("Done loading RDB, keys loaded: ", loaded.keys, ", keys expired: ",
                         loaded.expired, ", empty keys skipped: ", loaded.empty, "."));
  env_.log.Notice(absl::StrFormat("DB loaded from disk: %.3f seconds", seconds));
}

absl::Status RdbFiles::SaveTo(const std::string& path) {
  absl::StatusOr<std::unique_ptr<OutputFile>> file = env_.create(path);
  if (!file.ok()) return file.status();
  return SaveRdb(env_.engine.keyspace, *std::move(file), Notes(), RdbOptionsOf(env_.engine),
                 env_.snapshots.buffers());
}

absl::Status RdbFiles::Save() {
  if (running_ != nullptr) return absl::UnavailableError("Background save already in progress");
  using Save = ServerObserver::Save;
  Tell(env_.engine, &ServerObserver::OnSave, Save::kRdbNow);
  absl::StatusOr<std::unique_ptr<OutputFile>> file = Create();
  absl::Status status = file.status();
  if (status.ok()) {
    status = SaveRdb(env_.engine.keyspace, *std::move(file), Notes(), RdbOptionsOf(env_.engine),
                     env_.snapshots.buffers());
  }
  Tell(env_.engine, &ServerObserver::OnSave, status.ok() ? Save::kEnded : Save::kFailed);
  if (!status.ok()) {
    env_.log.Warning(StrCat("Error saving DB on disk: ", ToStd(status.message())));
    return status;
  }
  env_.log.Notice("DB saved on disk");
  env_.engine.stats.keyspace_changes = 0;
  Saved();
  return status;
}

void RdbFiles::Saved() {
  last_save_ms_ = env_.engine.now_ms;
  last_background_ok_ = true;
  ++saves_;
  Judge();
}

Persistence::Started RdbFiles::SaveInBackground() {
  if (running_ != nullptr) return Persistence::Started::kAlreadySaving;
  last_try_ms_ = env_.engine.now_ms;
  absl::StatusOr<std::unique_ptr<OutputFile>> file = Create();
  if (!file.ok()) {
    EndBackground(file.status());
    return Persistence::Started::kFailed;
  }
  env_.log.Notice("Background saving started");
  running_ = std::make_unique<Running>();
  running_->save = std::make_unique<BackgroundSave>(
      BackgroundSave::Environment{env_.engine, env_.snapshots, env_.post, env_.post_after},
      BackgroundSave::Job{.file = *std::move(file),
                          .notes = [this] { return Notes(); },
                          .on_begin =
                              [this] {
                                running_->changes_before = env_.engine.stats.keyspace_changes;
                                running_->keys_total = env_.engine.keyspace.size();
                                return absl::OkStatus();
                              },
                          .on_end = [this](const absl::Status& status) { EndBackground(status); }});
  if (!env_.engine.journal.in_unit()) running_->save->TryToBegin();
  return Persistence::Started::kYes;
}

void RdbFiles::EndBackground(const absl::Status& status) {
  // None if not even the file could be created.
  const std::unique_ptr<Running> running = std::move(running_);
  if (running != nullptr) {
    last_seconds_ = running->save->seconds();
    last_cow_bytes_ = running->save->cow_bytes();
  }
  if (status.ok()) {
    uint64_t& changes = env_.engine.stats.keyspace_changes;
    changes -= std::min(changes, running->changes_before);
    env_.log.Notice("Background saving terminated with success");
    Saved();
    return;
  }
  env_.log.Warning(StrCat("Background saving error: ", ToStd(status.message())));
  last_background_ok_ = false;
  Judge();
}

bool RdbFiles::CancelBackgroundSave() {
  if (running_ == nullptr) return false;
  running_.reset();
  // In the words that tools know.
  env_.log.Notice("Background saving terminated: it was cancelled");
  return true;
}

void RdbFiles::Judge() {
  const bool refuse =
      !last_background_ok_ && has_save_points() && env_.engine.config.stop_writes_on_bgsave_error;
  env_.refusal.SetRdb(refuse ? std::string(errors::kMisconfRdb) : "");
}

bool RdbFiles::has_save_points() const { return !env_.engine.config.save.empty(); }

bool RdbFiles::SavePointReached() const {
  const int64_t since_s = (env_.engine.now_ms - last_save_ms_) / kMillisPerSecond;
  const uint64_t changes = env_.engine.stats.keyspace_changes;
  if (!last_background_ok_ && env_.engine.now_ms - last_try_ms_ < kSaveRetryMillis) return false;
  for (const SavePoint& point : env_.engine.config.save) {
    if (changes >= static_cast<uint64_t>(point.changes) && since_s >= point.seconds) return true;
  }
  return false;
}

void RdbFiles::Tick() {
  if (!last_background_ok_) Judge();  // The directives may have changed.
  if (running_ != nullptr) return running_->save->StepSoon();
  if (!SavePointReached()) return;
  env_.log.Notice(
      StrCat(env_.engine.stats.keyspace_changes, " changes since the last save. Saving..."));
  (void)SaveInBackground();
}

absl::Status RdbFiles::Reload(const ReloadOptions& options) {
  if (options.save) {
    (void)CancelBackgroundSave();  // Its older file must not replace this one.
    const absl::Status saved = Save();
    if (!saved.ok()) return saved;
  }
  const uint64_t changes = env_.engine.stats.keyspace_changes;
  const std::string& path = options.path.empty() ? env_.engine.config.dbfilename : options.path;
  absl::Status opened = CheckHeaderOf(path);
  if (opened.ok()) opened = Open(path, options.replace, /*keep_expired=*/false);
  if (!opened.ok()) return opened;
  using Loading = ServerObserver::Loading;
  if (options.flush) {
    FlushKeyspace(env_.engine, /*in_background=*/false);
    env_.functions.Clear();
  }
  loading_->replace_libraries = options.replace;
  // For others that a module lets be served within it.
  env_.engine.loading.Begin(env_.engine.now_ms, loading_->file.bytes().size());
  Tell(env_.engine, &ServerObserver::OnLoading, Loading::kRdb);
  constexpr size_t kStepBytes = 2 << 20;
  absl::StatusOr<bool> done = false;
  while (done.ok() && !*done) {
    done = StepLoading(kStepBytes);
    env_.report_progress();
  }
  const absl::Status& status = done.status();
  env_.engine.loading.End();
  Tell(env_.engine, &ServerObserver::OnLoading, status.ok() ? Loading::kEnded : Loading::kFailed);
  env_.engine.stats.keyspace_changes = changes;
  return status;
}

PersistenceStatus RdbFiles::Status() const {
  PersistenceStatus status{.saving = running_ != nullptr,
                           .last_save_s = last_save_ms_ / kMillisPerSecond,
                           .last_background_ok = last_background_ok_,
                           .last_seconds = last_seconds_,
                           .saves = saves_,
                           .keys_loaded = keys_loaded_,
                           .keys_expired = keys_expired_,
                           .cow_bytes = env_.snapshots.cow_bytes(),
                           .cow_age_s = env_.snapshots.cow_age().count(),
                           .last_cow_bytes = last_cow_bytes_};
  if (running_ == nullptr) return status;
  status.scheduled = !running_->save->begun();
  status.current_seconds = running_->save->seconds();
  status.keys_total = running_->keys_total;
  status.keys_done = running_->save->keys();
  return status;
}

}  // namespace slotmesh::node
