#include "node/backup/recording_machine.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "admin/repository/time_text.h"
#include "admin/view/health_report.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

// The spool counts as too slow if this much waits for the disk for this long.
constexpr uint64_t kQueuedBytesMax = 64 << 20;
constexpr int64_t kSlowDiskMillis = 3000;
// Each resumption costs a base, so a failing disk must not cause one with every tick.
constexpr int64_t kSuspensionMillisMin = 3000;
// Shorter errors are normal, as while another node sets up the repository.
constexpr int64_t kLastingErrorMillis = 3000;
constexpr int64_t kMinuteMillis = 60 * kMillisPerSecond;
// Each pruning lists the shard's whole log, so it runs only a few times within the retention.
constexpr int64_t kPruningsPerRetention = 16;

std::string SpanText(int64_t ms) { return backup::DurationText(std::abs(ms) / kMillisPerSecond); }

std::string RetentionFall(int64_t from_ms, int64_t to_ms) {
  return StrCat("the retention falls from ", SpanText(from_ms), " to ", SpanText(to_ms),
                ", and any older moments will be deleted");
}

}  // namespace

RecordingMachine::RecordingMachine(const StreamPoint& now, const PreviousProcess& previous)
    : previous_(previous), began_ms_(now.monotonic_ms), error_free_ms_(now.monotonic_ms) {
  // The next run must be greater than the last one, even if the clock went back during the restart.
  if (previous.last.has_value()) mark_ = {.run = previous.last->run, .ms = previous.last->last_ms};
}

RecordingOutput RecordingMachine::OnTick(const RecordingTick& tick) {
  Output out;
  if (mode_ == Mode::kClosed) return out;
  // A retention that falls while the node runs is an operator's choice, and no forgotten default.
  if (tick.settings.keep_ms < settings_.keep_ms) {
    out.warnings.push_back(RetentionFall(settings_.keep_ms, tick.settings.keep_ms));
    ConfirmRetention();
  }
  settings_ = tick.settings;
  SuspendOrResume(tick, &out);
  if (tick.state.has_value()) {
    // A primary can continue its stream only in the shard and the cluster that it has spooled for.
    const bool same_cluster = !state_.has_value() || tick.state->source == state_->source;
    if (tick.state->shard != mark_.shard || !same_cluster) StopSpooling(Mode::kIdle, &out);
  } else if (records_as_primary()) {
    StopSpooling(Mode::kIdle, &out);  // The node has lost its role.
  }
  // The results come first, because an audit may demand a new run or stop the recording.
  ApplyResults(tick, &out);
  if (tick.state.has_value() && tick.may_mark) RecordAsPrimary(tick, *tick.state, &out);
  if (state_.has_value()) PlanWork(tick, *state_, &out);
  // A suspended node creates the repository too, because it resumes only after an upload.
  creates_repository_ = tick.state.has_value() && IsCoordinator(*tick.state) &&
                        (records_as_primary() || mode_ == Mode::kSuspended);
  UpdateHealth(tick, &out);
  return out;
}

// --- The primary's marks. ---

void RecordingMachine::RecordAsPrimary(const RecordingTick& tick, backup::ShardState state,
                                       Output* out) {
  const StreamPoint& now = tick.now;
  if (mode_ == Mode::kSuspended || mode_ == Mode::kStoppedAsCopy) return;
  if (!records_as_primary() || !state_.has_value()) return BeginRun(now, std::move(state), out);
  // Without its lease, a deposed primary would hide the log of its successor (SAFETY 50).
  if (audits_.verdict() == Verdict::kMustOutrank && tick.surely_primary) {
    Warn(now,
         StrCat("the run ", audits_.competing_run().Text(),
                " of another node or process hid this node's log, which now outranks it"),
         out);
    return BeginRun(now, std::move(state), out);
  }
  // These fields say how the run began. BeginRun() has set them, and the map knows none of them.
  state.fork = state_->fork;
  state.resumes = state_->resumes;
  state.resumed = state_->resumed;
  state.clock_step_ms = state_->clock_step_ms;
  // The comparison ignores the map's version, which rises with many changes that no restore needs.
  const uint64_t sequence = state.sequence;
  state.sequence = state_->sequence;
  if (state != *state_) {
    if (state.shards != state_->shards) audits_.OnNewOwners(now.wall_ms);
    // A drained node may be switched off at any moment.
    if (state.slots.empty() && !state_->slots.empty()) upload_at_next_mark_ = true;
    state.sequence = sequence;
    state_ = std::move(state);
    return PutMark(now, /*announces_state=*/true, out);
  }
  const bool has_unmarked_writes = now.data_offset > mark_end_;
  const int64_t idle_ms = std::min(kIdleMarkMillis, settings_.upload_interval_ms);
  const bool due = upload_at_next_mark_ || now.attachments != marked_.attachments ||
                   now.monotonic_ms - marked_.monotonic_ms >= idle_ms;
  // A mark without writes says that the shard has taken none. A deposed primary cannot know that.
  if (has_unmarked_writes || (due && tick.surely_primary))
    PutMark(now, /*announces_state=*/false, out);
}

RecordingOutput RecordingMachine::MarkWrites(const StreamPoint& now) {
  Output out;
  if (records_as_primary() && now.data_offset > mark_end_)
    PutMark(now, /*announces_state=*/false, &out);
  return out;
}

int64_t RecordingMachine::ClockStep(const StreamPoint& now) const {
  // The last mark may be another node's, so this also finds a promoted replica's slow clock.
  if (now.wall_ms < mark_.ms - kClockStepMillisMax) return now.wall_ms - mark_.ms;
  // Only the monotonic clock tells a jump ahead from a pause, and only since this node's own mark.
  if (!records_as_primary()) return 0;
  const int64_t gained_ms =
      (now.wall_ms - marked_.wall_ms) - (now.monotonic_ms - marked_.monotonic_ms);
  return gained_ms > kClockStepMillisMax ? gained_ms : 0;
}

// Runs are ordered by generation, then by epoch, then by their start.
backup::RunId RecordingMachine::NextRun(const StreamPoint& now,
                                        const backup::ShardState& state) const {
  const bool stepped_back = ClockStep(now) < 0;
  const bool outranks = audits_.verdict() == Verdict::kMustOutrank;
  backup::RunId least = outranks ? std::max(mark_.run, audits_.competing_run()) : mark_.run;
  // A later start suffices to follow the shard's last run. It takes a higher epoch if the clock has
  // stepped back, or to outrank a run, whose start may lie ahead of this node's clock.
  if (outranks || stepped_back) ++least.epoch;
  least.start_ms = stepped_back ? now.wall_ms : std::max(now.wall_ms, mark_.ms + 1);
  const backup::RunId of_map{state.generation, state.epoch, least.start_ms};
  return std::max(least, of_map);
}

void RecordingMachine::BeginRun(const StreamPoint& now, backup::ShardState state, Output* out) {
  const backup::RunId run = NextRun(now, state);
  const int64_t step_ms = ClockStep(now);
  // The run's first state tells ShardLog how the run is linked to the earlier ones.
  state.clock_step_ms = step_ms == 0 ? std::nullopt : std::optional(std::abs(step_ms));
  state.resumes = previous_.intact;
  state.resumed.reset();
  if (previous_.intact && previous_.last.has_value())
    state.resumed = {previous_.last->run, previous_.last->end};
  if (mode_ == Mode::kIdle) {
    // The data is not the result of any recorded stream. A `base_ms` of 0 makes a base due.
    mark_ = {.shard = state.shard, .restorable_ms = mark_.restorable_ms};
    StartSpooling(now, out);
  } else {
    state.fork = {mark_.run, mark_end_};
  }
  if (step_ms != 0) {
    out->warnings.push_back(StrCat("the clock has jumped ", step_ms < 0 ? "back" : "ahead", " by ",
                                   SpanText(step_ms), " since the shard's last mark"));
    // The backup's age must not jump with the clock.
    if (mark_.restorable_ms > 0)
      mark_.restorable_ms = std::max<int64_t>(mark_.restorable_ms + step_ms, 0);
  }
  out->notices.push_back(StrCat("recording the run ", run.Text()));
  mode_ = Mode::kPrimary;
  audits_ = {};
  audits_.OnNewOwners(now.wall_ms);
  state_ = std::move(state);
  mark_.run = run;
  mark_.ms = run.start_ms;
  // Restores and the audits of other nodes see a run only once its first segment is stored.
  upload_at_next_mark_ = true;
  EmitMark(now, /*announces_state=*/true, out);
}

void RecordingMachine::PutMark(const StreamPoint& now, bool announces_state, Output* out) {
  // ShardLog searches a run by time, so the times within a run must be in order and on one clock.
  if (ClockStep(now) != 0 && state_.has_value()) return BeginRun(now, *state_, out);
  // A new state gets a millisecond of its own, so that a restore can name the moment before it.
  mark_.ms = std::max(now.wall_ms, mark_.ms + (announces_state ? 1 : 0));
  EmitMark(now, announces_state, out);
}

void RecordingMachine::EmitMark(const StreamPoint& now, bool announces_state, Output* out) {
  // A new replica spools from this mark on, so only this node has the bytes before it.
  const bool has_new_reader = now.attachments != marked_.attachments;
  const bool ends_segment = upload_at_next_mark_ || has_new_reader || IsSegmentDue(now);
  backup::Mark mark = mark_;
  // Each segment repeats the state, for the replicas that have missed its announcement.
  mark.repeats = !announces_state && ends_segment;
  if (state_.has_value() && (announces_state || ends_segment)) mark.state = backup::ToJson(*state_);
  out->mark = mark.Text();
  marked_ = now;
  if (ends_segment) EndSegment(now, out);
}

RecordingOutput RecordingMachine::OnSnapshotBegun(const StreamPoint& now, backup::Base* base) {
  Output out;
  // A base gets its time from a mark of its own. The run's first mark serves if nothing has
  // followed it, and the run is then restorable from its start.
  const bool at_start_of_run = now.offset == mark_end_ && mark_.ms == mark_.run.start_ms;
  if (records_as_primary() && !at_start_of_run) {
    upload_at_next_mark_ = true;
    PutMark(now, /*announces_state=*/true, &out);
  }
  bases_.OnSnapshotBegun(mark_.ms);
  base->name.position = {mark_.run, now.offset};
  base->name.ms = mark_.ms;
  base->manifest.keep_ms = settings_.keep_ms;
  base->manifest.state = state_.value_or(backup::ShardState());
  return out;
}

// --- The spool. ---

RecordingOutput RecordingMachine::OnPrimaryMark(const StreamPoint& now, backup::Mark mark) {
  Output out;
  if (mode_ == Mode::kSuspended || mode_ == Mode::kClosed) return out;
  // A mark may reach a former primary before a tick has shown its new role.
  if (records_as_primary()) StopSpooling(Mode::kIdle, &out);
  if (mode_ != Mode::kReplica) StartSpooling(now, &out);
  mode_ = Mode::kReplica;
  if (!mark.state.empty()) state_ = backup::FromJson<backup::ShardState>(mark.state);
  mark.state.clear();
  // A replica ends files too, because the spool drops only whole ones.
  if (IsSegmentDue(now)) EndSegment(now, &out);
  if (mark.stored > mark_.stored) out.drops_spool_up_to = mark.stored;
  mark_ = std::move(mark);
  mark_end_ = now.offset;
  return out;
}

RecordingOutput RecordingMachine::OnBreak() {
  Output out;
  StopSpooling(Mode::kIdle, &out);
  return out;
}

void RecordingMachine::StartSpooling(const StreamPoint& now, Output* out) {
  out->starts_spooling = true;
  previous_ = {};
  segment_start_ = now;
  mark_.stored = 0;  // The offsets of this stream may be lower than those of the last one.
}

void RecordingMachine::StopSpooling(Mode next, Output* out) {
  if (!spools()) return;
  out->stops_spooling = true;
  mode_ = next;
  state_.reset();
  bases_ = {};
  audits_ = {};
}

// A young run uploads more often, so that all shards soon have a moment in common.
int64_t RecordingMachine::SegmentPeriod() const {
  const int64_t run_age_ms = std::max(kIdleMarkMillis, mark_.ms - mark_.run.start_ms);
  return std::min(settings_.upload_interval_ms, run_age_ms / 2);
}

bool RecordingMachine::IsSegmentDue(const StreamPoint& now) const {
  return now.offset - segment_start_.offset >= kSegmentBytes ||
         now.monotonic_ms - segment_start_.monotonic_ms >= SegmentPeriod();
}

void RecordingMachine::EndSegment(const StreamPoint& now, Output* out) {
  out->segment_end = records_as_primary() ? Output::SegmentEnd::kUpload : Output::SegmentEnd::kKeep;
  segment_start_ = now;
  upload_at_next_mark_ = false;
}

// Writes never wait for the backup, so a spool that cannot keep up causes a gap. It keeps what it
// has, so that the gap begins as late as possible.
void RecordingMachine::SuspendOrResume(const RecordingTick& tick, Output* out) {
  const int64_t now_ms = tick.now.monotonic_ms;
  if (tick.spool.queued_bytes <= kQueuedBytesMax) disk_kept_up_ms_ = now_ms;
  if (mode_ == Mode::kSuspended) {
    const bool all_uploaded = tick.spool.bytes == 0 && !tick.base_runs;
    if (!all_uploaded || now_ms - suspended_ms_ < kSuspensionMillisMin) return;
    out->clears_spool_error = true;
    mode_ = Mode::kIdle;
    return;
  }
  if (!spools()) return;
  suspension_ = tick.spool.error;
  if (now_ms - disk_kept_up_ms_ > kSlowDiskMillis) suspension_ = "the spool's disk is too slow";
  if (tick.spool.bytes > settings_.spool_limit_bytes)
    suspension_ = "the spool has reached backup-spool-limit";
  if (suspension_.empty()) return;
  suspended_ms_ = now_ms;
  if (records_as_primary()) ++gaps_;  // A replica's spool is only a reserve for a failover.
  out->warnings.push_back(StrCat("the recording is suspended, because ", suspension_,
                                 ". It resumes when the repository has the spool"));
  StopSpooling(Mode::kSuspended, out);
}

RecordingOutput RecordingMachine::Close(const StreamPoint& now, bool with_last_mark) {
  Output out;
  if (records_as_primary() && with_last_mark) PutMark(now, /*announces_state=*/false, &out);
  EndSegment(now, &out);
  mode_ = Mode::kClosed;
  return out;
}

// --- Results from the repository. ---

void RecordingMachine::ApplyResults(const RecordingTick& tick, Output* out) {
  if (tick.stored_base.has_value()) {
    out->notices.push_back(StrCat("stored the base ", tick.stored_base->Name()));
    bases_.OnStored();
  }
  if (!records_as_primary()) return;
  // If another base is pending, this one began before the demand and may not meet it.
  if (tick.stored_base.has_value() && !bases_.pending()) {
    // Without an earlier base, an audit of the segments before this one would report a gap.
    if (mark_.base_ms == 0) audits_.AwaitLogOf(*tick.stored_base);
    mark_.base_ms = tick.stored_base->ms;
    upload_at_next_mark_ = true;  // The audit of the base follows the next upload.
  }
  // The threads may still deliver results of an earlier run, which say nothing about this one.
  for (const backup::Segment& segment : tick.uploaded) {
    if (segment.run != mark_.run) continue;
    mark_.stored = segment.end;
    audits_.OnUploaded(segment);
  }
  if (tick.audit.has_value() && tick.audit->own.id == mark_.run) ApplyAudit(tick, *tick.audit, out);
  if (tick.background_audit.has_value() && tick.background_audit->own.id == mark_.run)
    ApplyBackgroundAudit(tick, *tick.background_audit, out);
  if (tick.held_keep_ms > settings_.keep_ms && !retention_confirmed_) {
    Warn(tick.now,
         StrCat(RetentionFall(tick.held_keep_ms, settings_.keep_ms),
                " after a day. Restore or confirm it with slotmesh backup start --keep"),
         out);
  }
}

void RecordingMachine::ApplyAudit(const RecordingTick& tick, const backup::Audit& audit,
                                  Output* out) {
  const bool was_broken = audits_.verdict() == Verdict::kBroken;
  audits_.OnAudit(tick, audit);
  out->cancels_pruning = audits_.verdict() != Verdict::kRestorable;  // SAFETY 51.
  if (audits_.verdict() == Verdict::kIsCopy) StopSpooling(Mode::kStoppedAsCopy, out);
  // A restore would take the other run, so nothing of this one counts, and no base would help.
  if (audit.competing_run.has_value()) return;
  // This is the only step in which uploads become restorable (SAFETY 49). A restore needs all
  // shards, so a repository that lacks one does not count.
  if (audits_.verdict() != Verdict::kNotShared) mark_.restorable_ms = audit.restorable_ms;
  if (audit.base.has_value()) {
    mark_.base_ms = audit.base->ms;
    bases_.CheckLogSize(tick, mark_, audit);
    return;
  }
  // No restore reaches the last upload, because objects are missing or the run has two claims. A
  // new base makes the moments after it restorable again.
  mark_.base_ms = 0;
  bases_.Demand();
  if (was_broken) return;  // It is still the same gap.
  ++gaps_;
  Warn(tick.now,
       StrCat(audit.own.claimed_twice
                  ? "another primary has recorded the same run"
                  : "the repository lacks this shard's base or a part of its log",
              ", so the moments ",
              audit.restorable_ms == 0
                  ? ""
                  : StrCat("after ", backup::MomentText(audit.restorable_ms), " and "),
              "before its next base may be lost"),
       out);
}

// The node can repair neither of these two faults, so it only warns.
void RecordingMachine::ApplyBackgroundAudit(const RecordingTick& tick, const backup::Audit& audit,
                                            Output* out) {
  if (audits_.OnForeignShard(tick, audit.foreign_shard)) {
    Warn(tick.now,
         StrCat("the shard ", audit.foreign_shard.shard,
                " records to this repository, but is not in this cluster. Give each copy of the "
                "cluster another backup-target"),
         out);
  }
  if (audits_.OnBackgroundAudit(tick, audit)) {
    Warn(tick.now,
         StrCat("the repository has lost objects that moments before ",
                backup::MomentText(audit.unbroken_since_ms), " need"),
         out);
  }
}

// --- New work for the repository. ---

void RecordingMachine::PlanWork(const RecordingTick& tick, const backup::ShardState& state,
                                Output* out) {
  const int64_t now_ms = tick.now.monotonic_ms;
  bases_.CheckPeriod(tick, mark_, records_as_primary());
  // While new bases fail to repair the log, the pauses between them keep growing.
  if (audits_.verdict() != Verdict::kBroken) bases_.EndBackoff();
  // A base from before a break is useless for the new stream, which does not wait for it.
  out->takes_base = bases_.StartIfDue(now_ms, tick.base_runs && !out->starts_spooling);
  // Without a base, an audit could only find that it is missing.
  if (!records_as_primary() || mark_.base_ms == 0) return;
  PlanAudits(now_ms, state, out);
  // A copy, or a primary with a broken log, could delete the only good history (SAFETY 51).
  if (audits_.verdict() == Verdict::kRestorable) PlanPruning(now_ms, state, out);
}

void RecordingMachine::PlanAudits(int64_t monotonic_ms, const backup::ShardState& state,
                                  Output* out) {
  // Each periodic upload gets its audit. Segments that end early, by their size, share one.
  out->audit = audits_.TakeRequest(state.shard, monotonic_ms, SegmentPeriod() / 2);
  if (!out->audit.has_value() || !audits_.TakeBackgroundTurn()) return;
  out->background_audit = out->audit;
  // One primary looks for foreign shards on behalf of all.
  if (state.clustered && IsCoordinator(state)) out->background_audit->owners = state.shards;
}

void RecordingMachine::PlanPruning(int64_t monotonic_ms, const backup::ShardState& state,
                                   Output* out) {
  const int64_t keep_ms = settings_.keep_ms;
  const int64_t period_ms =
      std::clamp(keep_ms / kPruningsPerRetention, kMillisPerSecond, 60 * kMinuteMillis);
  if (pruned_ms_.has_value() && monotonic_ms - *pruned_ms_ < period_ms) return;
  pruned_ms_ = monotonic_ms;
  audits_.OnPruned(mark_.ms - keep_ms);
  // The margin covers slots that were moving at the horizon, and restores that are running.
  const int64_t margin_ms = state.skew_ms + std::min(keep_ms, 10 * kMinuteMillis);
  out->pruning = {.shard = state.shard,
                  .keep_ms = keep_ms,
                  .margin_ms = margin_ms,
                  .confirmed = retention_confirmed_};
  if (IsCoordinator(state)) out->pruning->all_shards = state.shards;
}

// With `slotmesh backup base`, an operator also declares that this node has the right data.
void RecordingMachine::DemandBase() {
  if (mode_ == Mode::kStoppedAsCopy) mode_ = Mode::kIdle;
  if (records_as_primary()) bases_.Demand();
  audits_.WinContest();
  if (audits_.verdict() != Verdict::kBroken) warning_.clear();
}

void RecordingMachine::DemandAudit() {
  audits_.DemandFullAudit();
  upload_at_next_mark_ = true;  // Only an upload starts an audit.
}

// A node with a competing run may be a copy, whose users and settings must not become the latest.
bool RecordingMachine::stores_cluster_record() const {
  return records_as_primary() && state_.has_value() && IsCoordinator(*state_) &&
         audits_.competing_run() == backup::RunId();
}

// --- Health. ---

void RecordingMachine::Warn(const StreamPoint& now, const std::string& text, Output* out) {
  if (text != warning_) out->warnings.push_back(text);
  warning_ = text;
  warned_ms_ = now.monotonic_ms;
}

std::string RecordingMachine::OwnError() const {
  if (mode_ == Mode::kSuspended) return suspension_;
  if (mode_ == Mode::kStoppedAsCopy) {
    return "another node has recorded this shard for longer, so this one has stopped. If it is a "
           "copy, give it another backup-target. Otherwise stop the other node, and run slotmesh "
           "backup base";
  }
  if (audits_.stays_unshared())
    return "the repository has nothing of another shard. All primaries must record to the same "
           "folder or bucket";
  if (audits_.verdict() == Verdict::kContested)
    return "a restore takes the data of a promoted replica that has recorded this shard. If this "
           "node has the right data, stop that one and run slotmesh backup base";
  if (records_as_primary() && state_.has_value() &&
      state_->skew_ms > admin::kBackupAgeSecondsMax * kMillisPerSecond)
    return StrCat("the clocks of the primaries differ by ", SpanText(state_->skew_ms),
                  ", and so do the shards of a restore");
  return "";
}

void RecordingMachine::UpdateHealth(const RecordingTick& tick, Output* out) {
  const int64_t now_ms = tick.now.monotonic_ms;
  // The warning of a gap begins to age only after the repair.
  if (audits_.verdict() == Verdict::kBroken) warned_ms_ = now_ms;
  if (now_ms - warned_ms_ >= kWarningMillis) warning_.clear();
  std::string error = tick.error.empty() ? OwnError() : tick.error;
  if (error.empty()) error_free_ms_ = now_ms;
  if (now_ms - error_free_ms_ < kLastingErrorMillis) error.clear();
  if (lasting_error_.empty() && !error.empty()) out->warnings.push_back(error);
  if (!lasting_error_.empty() && error.empty()) out->notices.emplace_back("it works again");
  lasting_error_ = std::move(error);
}

BackupStatus RecordingMachine::Status(const StreamPoint& now, bool connected) const {
  // A recording without a restorable moment ages from its start, so that it cannot look healthy.
  const int64_t age_ms =
      mark_.restorable_ms > 0 ? now.wall_ms - mark_.restorable_ms : now.monotonic_ms - began_ms_;
  // The latest common moment is that of the slowest clock. The other shards' data is older then.
  const int64_t skew_ms = state_.has_value() ? state_->skew_ms : 0;
  BackupStatus status{.age_ms = std::abs(age_ms) + skew_ms,
                      .base_ms = mark_.base_ms,
                      .base_pending = bases_.pending(),
                      .error = lasting_error_,
                      .warning = warning_,
                      .gaps = gaps_};
  switch (mode_) {
    case Mode::kIdle:
    case Mode::kReplica:
      status.phase = connected ? "standby" : "connecting";
      break;
    case Mode::kPrimary:
      status.phase = audits_.verdict() == Verdict::kRestorable ? "recording" : "starting";
      if (!connected) status.phase = "connecting";
      break;
    case Mode::kSuspended:
    case Mode::kStoppedAsCopy:
      status.phase = "suspended";
      break;
    case Mode::kClosed:
      status.phase = "stopping";
      break;
  }
  return status;
}

}  // namespace slotmesh::node
