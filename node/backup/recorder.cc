#include "node/backup/recorder.h"

#include <chrono>
#include <utility>
#include <vector>

#include "absl/random/distributions.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

using Note = SpoolNotes::Note;

}  // namespace

Recorder::Recorder(const Environment& environment, const SpoolNotes& notes)
    : env_(environment),
      engine_(environment.snapshots.save.engine),
      notes_(notes),
      token_(absl::Uniform<uint64_t>(engine_.random, 1, UINT32_MAX)),
      access_{.repository = {{engine_.config.backup_target}}, .source = notes.Read(Note::kSource)},
      machine_(Now(), {LastSpooledSegment(notes), !notes.Read(Note::kIntact).empty()}),
      spool_(notes.folder(), env_.snapshots.save.snapshots.buffers(),
             [this] { uploader_.worker().Wake(); }),
      uploader_(engine_.clock, spool_, notes, env_.snapshots.save.snapshots.buffers()),
      housekeeper_(engine_.clock, env_.snapshots.save.snapshots.buffers()),
      scanner_(engine_.clock, env_.snapshots.save.snapshots.buffers()) {
  env_.replication.replicas().set_tap(this);
}

Recorder::~Recorder() {
  if (!closed()) env_.replication.replicas().set_tap(nullptr);
  spool_.Finish();  // Its thread wakes the uploader, which is destroyed first.
}

// --- Inputs. ---

StreamPoint Recorder::Now() const {
  const auto monotonic_ms = [this] { return engine_.clock.MonotonicNanos() / kNanosPerMilli; };
  StreamPoint now{.offset = engine_.journal.offset(),
                  .data_offset = engine_.journal.data_offset(),
                  .attachments = engine_.journal.copies() + engine_.stats.partial_syncs};
  // A pause of the process between the two readings would look like a jump of the clock.
  do {
    now.monotonic_ms = monotonic_ms();
    now.wall_ms = (engine_.clock.WallMicros() + kMicrosPerMilli - 1) / kMicrosPerMilli;
  } while (monotonic_ms() - now.monotonic_ms > backup::kMarkMillis);
  return now;
}

// During a hand-over or a shutdown, the replicas must catch up with a stream that stands still.
bool Recorder::MayMark() const {
  const bool paused = engine_.pause.active(engine_.now_ms) != Pause::Kind::kNone &&
                      engine_.pause.purpose(engine_.now_ms) != Pause::Purpose::kClients;
  return !engine_.replication.is_replica && !engine_.loading.active && !engine_.journal.in_unit() &&
         !paused && !env_.replication.handing_over();
}

// One delayed mark covers all writes within kMarkMillis, so a write costs no mark of its own.
void Recorder::ScheduleMark() {
  if (closed() || engine_.replication.is_replica) return;
  mark_scheduled_ = true;
  env_.snapshots.save.post_after(std::chrono::milliseconds(backup::kMarkMillis),
                                 lifetime_.Guard([this] {
                                   mark_scheduled_ = false;
                                   // A node that has just become primary must begin its run.
                                   if (!machine_.records_as_primary()) return Step();
                                   MarkWrites();
                                 }));
}

void Recorder::MarkWrites() {
  if (MayMark()) Perform(machine_.MarkWrites(Now()));
}

bool Recorder::BeforeHandOver() {
  const RecordingOutput out = machine_.MarkWrites(Now());
  Perform(out);
  return !out.mark.empty();
}

void Recorder::OnMark(std::string_view text) {
  std::optional<backup::Mark> mark = backup::Mark::Parse(text);
  if (!mark.has_value()) return;
  StreamPoint now = Now();
  // A replica spools from its backlog, which ends with this mark.
  now.offset = backlog().end();
  Perform(machine_.OnPrimaryMark(now, *std::move(mark)));
  if (machine_.state() != nullptr) SetSource(machine_.state()->source);
}

void Recorder::OnBreak() {
  snapshot_.reset();
  Perform(machine_.OnBreak());
}

std::optional<backup::ShardState> Recorder::DescribePrimary() {
  std::optional<backup::ShardState> state;
  if (!engine_.replication.is_replica) state = env_.source.Describe();
  if (!state.has_value()) return state;
  if (state->clustered) SetSource(state->source);
  // A standalone server has no ledger to name it, so it draws an id and keeps it in a note.
  if (access_.source.empty()) SetSource(Replicas::RandomId(engine_));
  state->source = access_.source;
  state->recorder = token_;
  return state;
}

RecordingTick Recorder::GatherTick() {
  std::optional<backup::ShardState> state = DescribePrimary();
  Replicas& replicas = env_.replication.replicas();
  // The spool reads the backlog, which a primary without replicas would not keep.
  if (state.has_value() && MayMark() && !replicas.streaming()) replicas.BeginStream();
  const Config& config = engine_.config;
  const Housekeeper::Results results = housekeeper_.TakeResults();
  const LogScanner::Results scanned = scanner_.TakeResults();
  // The status has room for one error. That of the log comes first, because it loses moments.
  std::string error = uploader_.worker().state().error;
  if (error.empty() && machine_.base_pending()) error = snapshot_error_;
  if (error.empty()) error = housekeeper_.worker().state().error;
  if (error.empty()) error = scanner_.worker().state().error;
  return {.now = Now(),
          .settings = {.upload_interval_ms = config.backup_upload_interval,
                       .base_every_ms = config.backup_base_every * kMillisPerSecond,
                       .keep_ms = config.backup_keep * kMillisPerSecond,
                       .spool_limit_bytes = config.backup_spool_limit},
          .state = std::move(state),
          .may_mark = MayMark(),
          .surely_primary = env_.source.IsSurelyPrimary(),
          .taker = env_.source.WhoTakesBases(),
          .spool = spool_.usage(),
          .error = std::move(error),
          .uploaded = uploader_.TakeUploaded(),
          .stored_base = results.stored_base,
          .audit = results.audit,
          .background_audit = scanned.background_audit,
          .held_keep_ms = scanned.held_keep_ms,
          .base_runs = snapshot_ != nullptr || results.has_base};
}

void Recorder::Step() {
  // A mark within a transaction or a script would let a restore end in the middle of it.
  if (closed() || engine_.loading.active || engine_.journal.in_unit()) return;
  PollSnapshot();
  Perform(machine_.OnTick(GatherTick()));
  StoreClusterRecord();
  ConfigureWorkers();
}

// --- Outputs. ---

void Recorder::Perform(const RecordingOutput& out) {
  using SegmentEnd = RecordingOutput::SegmentEnd;
  for (const std::string& text : out.warnings) env_.log.Warning(StrCat("Backup: ", text, "."));
  for (const std::string& text : out.notices) env_.log.Notice(StrCat("Backup: ", text, "."));
  if (out.clears_spool_error) spool_.ClearError();
  if (out.stops_spooling) {
    SpoolStream();
    spool_.EndSegment(/*due=*/true);
    spooled_.reset();
  }
  if (out.starts_spooling) spooled_ = backlog().end();
  // The next process reads this note as PreviousProcess::intact.
  if (out.stops_spooling || out.starts_spooling)
    notes_.Write(Note::kIntact, out.starts_spooling ? "yes" : "");
  if (!out.mark.empty()) {
    const std::string_view words[] = {"PING", out.mark};
    engine_.journal.Append({.origin = Origin::kControl, .argv = words});
    machine_.OnMarkAppended(engine_.journal.offset());
  }
  SpoolStream();
  if (out.segment_end != SegmentEnd::kNo)
    spool_.EndSegment(/*due=*/out.segment_end == SegmentEnd::kUpload);
  if (out.drops_spool_up_to.has_value()) spool_.DropUpTo(*out.drops_spool_up_to);
  if (out.cancels_pruning) scanner_.CancelPruning();
  if (out.audit.has_value()) housekeeper_.Audit(*out.audit);
  if (out.background_audit.has_value()) scanner_.Audit(*out.background_audit);
  if (out.pruning.has_value() && env_.source.AllShardsAreCurrent()) scanner_.Prune(*out.pruning);
  if (out.takes_base) TakeBase();
}

void Recorder::SpoolStream() {
  if (!spooled_.has_value() || *spooled_ == backlog().end()) return;
  const uint64_t begin = *spooled_;
  std::vector<Backlog::Piece> pieces;
  while (*spooled_ < backlog().end())
    *spooled_ += pieces.emplace_back(backlog().Share(*spooled_)).bytes.size();
  spool_.Append(begin, std::move(pieces));
}

void Recorder::TakeBase() {
  const auto may_begin = [this] {
    if (machine_.records_as_primary()) return MayMark();
    // A base lacks staged keys, and only a primary can journal them again.
    return machine_.state() != nullptr && env_.replication.MirrorsStream() &&
           !engine_.role->StagesMoves();
  };
  const auto on_begin = [this] {
    const PrimaryLink* const link = env_.replication.link();
    base_ = {.name = {.token = absl::Uniform<uint32_t>(engine_.random)},
             .manifest = {.database = link == nullptr ? 0 : link->database()}};
    // A replay begins at the base, so the stream must not rely on an earlier SELECT.
    if (machine_.records_as_primary()) engine_.journal.NoteCopy();
    Perform(machine_.OnSnapshotBegun(Now(), &base_));
  };
  housekeeper_.StoreBase(nullptr);
  snapshot_.reset();
  snapshot_ = std::make_unique<LocalSnapshot>(
      env_.snapshots, LocalSnapshot::Options{.may_begin = may_begin, .on_begin = on_begin});
  if (machine_.records_as_primary()) snapshot_->TryToBegin();
}

void Recorder::PollSnapshot() {
  if (snapshot_ == nullptr) return;
  // Once the node has stopped spooling, a snapshot that still waits would never begin.
  if (machine_.state() == nullptr && !snapshot_->begun()) return snapshot_.reset();
  snapshot_->Poll();
  const std::optional<absl::Status> result = snapshot_->result();
  if (!result.has_value()) return;
  const std::unique_ptr<LocalSnapshot> snapshot = std::move(snapshot_);
  snapshot_error_ = std::string(result->message());
  if (!result->ok()) return;
  base_.manifest.file = {.name = base_.FileName(), .keys = snapshot->keys()};
  housekeeper_.StoreBase(
      std::make_shared<Housekeeper::BaseUpload>(Housekeeper::BaseUpload{base_, snapshot->file()}));
}

void Recorder::StoreClusterRecord() {
  std::optional<std::string> version;
  // A record without a version is compared once a second.
  if (machine_.stores_cluster_record())
    version = env_.source.RecordVersion().value_or(StrCat(engine_.turn_ns / kNanosPerSecond));
  if (version == record_version_) return;
  record_version_ = version;
  housekeeper_.StoreRecord(Now().wall_ms,
                           version.has_value() ? backup::ToJson(env_.source.Record()) : "");
}

void Recorder::SetSource(const std::string& source) {
  if (source == access_.source) return;
  access_.source = source;
  notes_.Write(Note::kSource, source);
}

void Recorder::ConfigureWorkers() {
  const Config& config = engine_.config;
  access_.repository = {
      {target(), config.backup_s3_endpoint, config.backup_s3_region,
       config.backup_s3_credentials_file, config.backup_s3_ca_file, config.backup_s3_profile,
       config.backup_s3_addressing, config.backup_s3_proxy, config.backup_s3_sse,
       config.backup_s3_sse_kms_key_id},
      config.backup_key_file};
  // Only one of the threads may create the repository, so that they do not race.
  access_.creates_repository = false;
  housekeeper_.worker().Configure(access_);
  scanner_.worker().Configure(access_);
  housekeeper_.set_rate_limit(config.backup_rate_limit);
  access_.creates_repository = machine_.creates_repository();
  uploader_.worker().Configure(access_);
}

// --- The end, and the status. ---

void Recorder::Close() {
  if (closed()) return;
  // A replica that takes over after a shutdown would not have a last mark, so a primary with
  // replicas puts one only if the whole recording ends.
  const bool recording_ends = engine_.config.backup_target != target();
  Replicas& replicas = env_.replication.replicas();
  const bool with_last_mark =
      !engine_.replication.is_replica && (recording_ends || replicas.count() == 0);
  Perform(machine_.Close(Now(), with_last_mark));
  snapshot_.reset();
  spooled_.reset();
  replicas.set_tap(nullptr);
}

bool Recorder::Drained() const {
  const RepositoryWorker::State worker = uploader_.worker().state();
  return !worker.connected || !worker.error.empty() || !spool_.usage().has_due;
}

bool Recorder::Stop() {
  bool stopped = true;
  for (RepositoryWorker* const worker :
       {&uploader_.worker(), &housekeeper_.worker(), &scanner_.worker()}) {
    worker->Stop();
    stopped &= worker->stopped();
  }
  return stopped;
}

BackupStatus Recorder::Status() const {
  BackupStatus status = machine_.Status(Now(), uploader_.worker().state().connected);
  status.target = target();
  const SpoolUsage spool = spool_.usage();
  status.spool_bytes = spool.bytes;
  status.uploads_due = spool.has_due;
  // Only a node that should record has an age. An idle one would make the cluster look behind.
  const bool has_shard =
      machine_.records_as_primary() || engine_.role->ServesSlots() || !engine_.role->in_cluster();
  if (closed() || engine_.replication.is_replica || !has_shard) status.age_ms.reset();
  return status;
}

}  // namespace slotmesh::node
