#include "node/backup/recorder.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "node/stats/time_units.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

using Note = SpoolNotes::Note;

// The spool counts as too slow if this much waits for the disk for this long.
constexpr uint64_t kQueuedBytesMax = 64 << 20;
constexpr int64_t kSlowDiskMillis = 3000;
constexpr int64_t kSuspensionMillisMin = 3000;
// Shorter errors are normal, as while another node sets up the target.
constexpr int64_t kLastingErrorMillis = 3000;

}  // namespace

Recorder::Recorder(const Environment& environment, const SpoolNotes& notes)
    : env_(environment),
      engine_(environment.snapshots.save.engine),
      notes_(notes),
      access_{.repository = {{engine_.config.backup_target}}, .source = notes.Read(Note::kSource)},
      began_ms_(WallMillis()),
      resumes_(!notes.Read(Note::kIntact).empty()),
      spool_(notes.folder(), env_.snapshots.save.snapshots.buffers(),
             [this] { uploader_.worker().Wake(); }),
      uploader_(engine_.clock, spool_, env_.snapshots.save.snapshots.buffers()),
      bases_({.snapshots = env_.snapshots,
              .source = env_.source,
              .log = env_.log,
              .cut = [this] { return CutBase(); },
              .may_cut =
                  [this] {
                    if (leads_) return MayMark();
                    // A base lacks staged keys, and only a primary can journal them again.
                    return spooled_.has_value() && state_.has_value() &&
                           env_.replication.MirrorsStream() && !engine_.role->StagesMoves();
                  }}) {
  env_.replication.replicas().set_tap(this);
}

Recorder::~Recorder() {
  if (!closed_) env_.replication.replicas().set_tap(nullptr);
  spool_.Finish();  // Its thread wakes the uploader, which is destroyed first.
}

int64_t Recorder::WallMillis() const {
  // Rounds up, because no write before a mark may be later than its time.
  return (engine_.clock.WallMicros() + kMicrosPerMilli - 1) / kMicrosPerMilli;
}

int64_t Recorder::MonotonicMillis() const {
  return engine_.clock.MonotonicNanos() / kNanosPerMilli;
}

// --- The primary. ---

// During a hand-over or a shutdown, the replicas must catch up with a stream that stands still.
bool Recorder::MayMark() const {
  const bool paused = engine_.pause.active(engine_.now_ms) != Pause::Kind::kNone &&
                      engine_.pause.purpose(engine_.now_ms) != Pause::Purpose::kClients;
  return !engine_.replication.is_replica && !engine_.loading.active && !engine_.journal.in_unit() &&
         !paused && !env_.replication.handing_over();
}

void Recorder::ScheduleMark() {
  if (closed_ || engine_.replication.is_replica) return;
  mark_scheduled_ = true;
  env_.snapshots.save.post_after(std::chrono::milliseconds(backup::kMarkMillis),
                                 lifetime_.Guard([this] {
                                   mark_scheduled_ = false;
                                   leads_ ? MarkWrites() : Step();
                                 }));
}

void Recorder::MarkWrites() {
  if (leads_ && engine_.journal.data_offset() > mark_end_ && MayMark())
    PutMark(/*announces_state=*/false);
}

bool Recorder::BeforeHandOver() {
  const bool unmarked = leads_ && engine_.journal.data_offset() > mark_end_;
  if (unmarked) PutMark(/*announces_state=*/false);
  return unmarked;
}

void Recorder::PutMark(bool announces_state) {
  // A restore finds the moment before a new state by its time, and a run by its first mark's.
  mark_.ms = mark_.ms < mark_.run.start_ms
                 ? mark_.run.start_ms
                 : std::max(WallMillis(), mark_.ms + (announces_state ? 1 : 0));
  const bool seals = IsSealDue();
  backup::Mark mark = mark_;
  mark.repeats = !announces_state && (seals || copies_ != engine_.journal.copies());
  if (state_.has_value() && (announces_state || mark.repeats)) mark.state = backup::ToJson(*state_);
  copies_ = engine_.journal.copies();
  const std::string text = mark.Text();
  const std::string_view words[] = {"PING", text};
  engine_.journal.Append({.origin = Origin::kControl, .argv = words});
  mark_end_ = engine_.journal.offset();
  marked_at_ms_ = MonotonicMillis();
  SpoolStream();
  if (seals) Seal();
}

void Recorder::StartRun(backup::ShardState state) {
  Replicas& replicas = env_.replication.replicas();
  if (!replicas.streaming()) replicas.BeginStream();
  if (spooled_.has_value() && mark_.shard == state.shard) {
    state.fork = backup::Position{mark_.run, mark_end_};
    // The bytes between the target's and this node's are lost unless the old primary returns.
    if (chain_begin_ > mark_.stored) mark_.base_ms = 0;
  } else {
    EndChain();
    BeginChain();
    mark_ = {.shard = state.shard, .ms = mark_.ms, .restorable_ms = mark_.restorable_ms};
    state.resumes = resumes_;
  }
  resumes_ = false;
  leads_ = true;
  mark_.run = {state.generation, state.epoch, std::max(WallMillis(), mark_.ms + 1)};
  state_ = std::move(state);
  const uint64_t before = engine_.journal.offset();
  bases_.OnRun(mark_);
  // Otherwise the base has put the first mark, and no write is between the two.
  if (engine_.journal.offset() == before) PutMark(/*announces_state=*/true);
  Seal();
  env_.log.Notice(StrCat("Backup: recording to ", target(), ", run ", mark_.run.Text(), "."));
}

void Recorder::Lead(backup::ShardState state) {
  if (state.clustered) SetSource(state.source);
  if (access_.source.empty()) SetSource(Replicas::RandomId(engine_));
  state.source = access_.source;
  if (!suspension_.empty() || !MayMark()) return;
  if (!leads_ || !state_.has_value()) return StartRun(std::move(state));
  state.fork = state_->fork;
  state.resumes = state_->resumes;
  // The map has a new version after many changes that do not matter here.
  const uint64_t sequence = std::exchange(state.sequence, state_->sequence);
  if (state != *state_) {
    state.sequence = sequence;
    state_ = std::move(state);
    return PutMark(/*announces_state=*/true);
  }
  const int64_t period = std::min(kIdleMarkMillis, engine_.config.backup_upload_interval);
  const bool idle = MonotonicMillis() - marked_at_ms_ >= period && env_.source.IsSurelyPrimary();
  idle ? PutMark(/*announces_state=*/false) : MarkWrites();
}

void Recorder::TakeUploads() {
  if (!bases_.Step(leads_, state_, &mark_)) {
    env_.log.Warning(StrCat("Backup: this shard's newest base has vanished from ", target(),
                            ". It takes another."));
    ++gaps_;
    return EndChain();
  }
  const std::optional<backup::Segment> stored = uploader_.last_stored();
  if (!leads_ || !stored.has_value() || stored->run != mark_.run) return;
  mark_.stored = stored->end;
  if (bases_.Covers(stored->last_ms)) mark_.restorable_ms = stored->last_ms;
}

BaseKeeper::Cut Recorder::CutBase() {
  const uint64_t offset = engine_.journal.offset();
  const PrimaryLink* const link = env_.replication.link();
  if (leads_) {
    engine_.journal.NoteCopy();
    PutMark(/*announces_state=*/true);
    Seal();
  }
  return {.position = {mark_.run, offset},
          .ms = mark_.ms,
          .database = link == nullptr ? 0 : link->database(),
          .state = state_.value_or(backup::ShardState())};
}

// --- The replica. ---

void Recorder::OnMark(std::string_view text) {
  std::optional<backup::Mark> mark = backup::Mark::Parse(text);
  if (leads_) EndChain();
  if (!mark.has_value() || !suspension_.empty()) return;
  resumes_ = false;
  if (!spooled_.has_value()) BeginChain();
  if (!mark->state.empty())
    state_ = backup::FromJson<backup::ShardState>(std::exchange(mark->state, ""));
  if (state_.has_value()) SetSource(state_->source);
  const bool seals = IsSealDue();
  const bool more_stored = mark->stored > mark_.stored;
  mark_ = *std::move(mark);
  mark_end_ = backlog().end();
  SpoolStream();
  if (seals) Seal();
  if (more_stored) spool_.DropUpTo(mark_.stored);
}

// --- The spool. ---

void Recorder::BeginChain() {
  spooled_ = chain_begin_ = sealed_at_offset_ = backlog().end();
  sealed_at_ms_ = MonotonicMillis();
  mark_.stored = 0;
  notes_.Write(Note::kIntact, "yes");
}

// A replica uploads its rest too, because no other node may have it.
void Recorder::EndChain() {
  if (!spooled_.has_value()) return;
  SpoolStream();
  spool_.Seal(/*due=*/true);
  spooled_.reset();
  state_.reset();
  leads_ = false;
  notes_.Write(Note::kIntact, "");
}

void Recorder::OnBreak() {
  bases_.AbortSnapshot();
  EndChain();
}

void Recorder::SpoolStream() {
  if (!spooled_.has_value() || *spooled_ == backlog().end()) return;
  const uint64_t begin = *spooled_;
  std::vector<Backlog::Piece> pieces;
  while (*spooled_ < backlog().end())
    *spooled_ += pieces.emplace_back(backlog().Share(*spooled_)).bytes.size();
  spool_.Append(begin, std::move(pieces));
}

// A young run uploads more often, so that all shards soon have a moment in common.
bool Recorder::IsSealDue() const {
  const int64_t young_ms = std::max(kIdleMarkMillis, mark_.ms - mark_.run.start_ms) / 2;
  return backlog().end() - sealed_at_offset_ >= kSegmentBytes ||
         MonotonicMillis() - sealed_at_ms_ >=
             std::min(engine_.config.backup_upload_interval, young_ms);
}

void Recorder::Seal() {
  spool_.Seal(/*due=*/leads_);
  sealed_at_ms_ = MonotonicMillis();
  sealed_at_offset_ = backlog().end();
}

// The spool keeps what it has, so the gap begins as late as possible.
void Recorder::WatchSpool() {
  const Spool::Usage usage = spool_.usage();
  const int64_t now_ms = MonotonicMillis();
  if (usage.queued_bytes <= kQueuedBytesMax) disk_kept_up_ms_ = now_ms;
  if (!suspension_.empty()) {
    if (usage.bytes > 0 || bases_.busy() || now_ms - suspended_at_ms_ < kSuspensionMillisMin)
      return;
    spool_.ClearError();
    return suspension_.clear();
  }
  suspension_ = usage.error;
  if (now_ms - disk_kept_up_ms_ > kSlowDiskMillis) suspension_ = "the spool's disk is too slow";
  if (usage.bytes > engine_.config.backup_spool_limit)
    suspension_ = "the spool has reached backup-spool-limit";
  if (suspension_.empty()) return;
  suspended_at_ms_ = now_ms;
  resumes_ = false;
  if (leads_) ++gaps_;
  env_.log.Warning(StrCat("Backup: the recording is suspended, because ", suspension_,
                          ". It resumes when the target has the spool."));
  EndChain();
}

// --- All roles. ---

void Recorder::SetSource(const std::string& source) {
  if (source == access_.source) return;
  if (leads_) EndChain();  // The node has joined another cluster.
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
  access_.sets_up = false;
  bases_.worker().Configure(access_);
  access_.sets_up = leads_ && state_.has_value() && IsLead(*state_);
  uploader_.worker().Configure(access_);
}

void Recorder::WatchErrors() {
  std::string error = uploader_.worker().state().error;
  if (error.empty()) error = bases_.error();
  if (error.empty()) error = suspension_;
  if (error_.empty()) failing_since_ms_ = MonotonicMillis();
  error_ = std::move(error);
  const bool lasts =
      !error_.empty() && MonotonicMillis() - failing_since_ms_ >= kLastingErrorMillis;
  if (std::exchange(error_logged_, lasts) == lasts) return;
  lasts ? env_.log.Warning(StrCat("Backup: ", error_, "."))
        : env_.log.Notice("Backup: it works again.");
}

void Recorder::Step() {
  if (closed_ || engine_.loading.active || engine_.journal.in_unit()) return;
  SpoolStream();
  WatchSpool();
  std::optional<backup::ShardState> state;
  if (!engine_.replication.is_replica) state = env_.source.Describe();
  if (leads_ && (!state.has_value() || state->shard != mark_.shard)) EndChain();
  if (state.has_value()) Lead(*std::move(state));
  TakeUploads();
  ConfigureWorkers();
  WatchErrors();
}

void Recorder::Close() {
  if (std::exchange(closed_, true)) return;
  // A replica that takes over after a shutdown would not have this mark.
  const bool stops = engine_.config.backup_target != target();
  if (leads_ && !engine_.replication.is_replica &&
      (stops || env_.replication.replicas().count() == 0)) {
    PutMark(/*announces_state=*/false);
  }
  SpoolStream();
  spool_.Seal(/*due=*/leads_);
  bases_.AbortSnapshot();
  spooled_.reset();
  leads_ = false;
  env_.replication.replicas().set_tap(nullptr);
}

bool Recorder::Drained() const {
  const TargetWorker::State worker = uploader_.worker().state();
  return !worker.connected || !worker.error.empty() || !spool_.usage().has_due;
}

bool Recorder::Stop() {
  uploader_.worker().Stop();
  bases_.worker().Stop();
  return uploader_.worker().stopped() && bases_.worker().stopped();
}

BackupStatus Recorder::Status() const {
  BackupStatus status{.phase = "standby",
                      .target = target(),
                      .base_ms = mark_.base_ms,
                      .error = error_,
                      .failing = error_logged_,
                      .spool_bytes = spool_.usage().bytes,
                      .gaps = gaps_};
  if (leads_) status.phase = mark_.restorable_ms >= mark_.run.start_ms ? "recording" : "starting";
  if (!uploader_.worker().state().connected) status.phase = "connecting";
  if (!suspension_.empty()) status.phase = "suspended";
  if (closed_) status.phase = "stopping";
  if (!closed_ && !engine_.replication.is_replica &&
      (leads_ || engine_.role->ServesSlots() || !engine_.role->in_cluster())) {
    const int64_t since_ms = mark_.restorable_ms > 0 ? mark_.restorable_ms : began_ms_;
    status.age_ms = std::max<int64_t>(WallMillis() - since_ms, 0);
  }
  return status;
}

}  // namespace slotmesh::node
