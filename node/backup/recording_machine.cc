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
constexpr int64_t kSuspensionMillisMin = 3000;
// Shorter errors are normal, as while another node sets up the repository.
constexpr int64_t kLastingErrorMillis = 3000;
constexpr int64_t kMinuteMillis = 60 * kMillisPerSecond;
constexpr int64_t kPruningsPerRetention = 16;

std::string SpanText(int64_t ms) { return backup::DurationText(std::abs(ms) / kMillisPerSecond); }

std::string RetentionFall(int64_t from_ms, int64_t to_ms) {
  return StrCat("the retention falls from ", SpanText(from_ms), " to ", SpanText(to_ms),
                ", and any older moments will be deleted");
}

}  // namespace

RecordingMachine::RecordingMachine(const StreamPoint& now, const Past& past)
    : past_(past), began_ms_(now.monotonic_ms), error_free_ms_(now.monotonic_ms) {
  if (past.last.has_value()) mark_ = {.run = past.last->run, .ms = past.last->last_ms};
}

RecordingOutput RecordingMachine::OnTick(const RecordingTick& tick) {
  Output out;
  if (mode_ == Mode::kClosed) return out;
  if (tick.settings.keep_ms < settings_.keep_ms) {
    out.warnings.push_back(RetentionFall(settings_.keep_ms, tick.settings.keep_ms));
    ConfirmRetention();
  }
  settings_ = tick.settings;
  WatchSpool(tick, &out);
  const bool same_shard = tick.state.has_value() && tick.state->shard == mark_.shard &&
                          (!state_.has_value() || tick.state->source == state_->source);
  if (!same_shard && (leads() || tick.state.has_value())) EndChain(Mode::kIdle, &out);
  TakeResults(tick, &out);
  if (tick.state.has_value() && tick.may_mark) Lead(tick, *tick.state, &out);
  if (state_.has_value()) PlanWork(tick, *state_, &out);
  // A suspension ends only when a repository has taken the spool.
  sets_up_ =
      tick.state.has_value() && IsLead(*tick.state) && (leads() || mode_ == Mode::kSuspended);
  WatchErrors(tick, &out);
  return out;
}

// --- The primary's marks. ---

void RecordingMachine::Lead(const RecordingTick& tick, backup::ShardState state, Output* out) {
  const StreamPoint& now = tick.now;
  if (mode_ == Mode::kSuspended || mode_ == Mode::kYielded) return;
  if (!leads() || !state_.has_value()) return BeginRun(now, std::move(state), out);
  if (audits_.verdict() == Verdict::kOutrank && tick.surely_primary) {
    Warn(now,
         StrCat("the run ", audits_.rival().Text(),
                " of another node or process hid this node's log, which now outranks it"),
         out);
    return BeginRun(now, std::move(state), out);
  }
  state.fork = state_->fork;
  state.resumes = state_->resumes;
  state.resumed = state_->resumed;
  state.clock_step_ms = state_->clock_step_ms;
  // The map has a new version after many changes that do not matter here.
  const uint64_t sequence = std::exchange(state.sequence, state_->sequence);
  if (state != *state_) {
    if (state.shards != state_->shards) audits_.OnNewOwners(now.wall_ms);
    // A drained node may be switched off at any moment.
    end_demanded_ |= state.slots.empty() && !state_->slots.empty();
    state.sequence = sequence;
    state_ = std::move(state);
    return PutMark(now, /*announces_state=*/true, out);
  }
  const bool due = end_demanded_ || now.attachments != marked_.attachments ||
                   now.monotonic_ms - marked_.monotonic_ms >=
                       std::min(kIdleMarkMillis, settings_.upload_interval_ms);
  if (now.data_offset > mark_end_ || (due && tick.surely_primary))
    PutMark(now, /*announces_state=*/false, out);
}

RecordingOutput RecordingMachine::MarkWrites(const StreamPoint& now) {
  Output out;
  if (leads() && now.data_offset > mark_end_) PutMark(now, /*announces_state=*/false, &out);
  return out;
}

int64_t RecordingMachine::ClockStep(const StreamPoint& now) const {
  if (now.wall_ms < mark_.ms - kClockStepMillisMax) return now.wall_ms - mark_.ms;
  const int64_t gained_ms =
      (now.wall_ms - marked_.wall_ms) - (now.monotonic_ms - marked_.monotonic_ms);
  return leads() && gained_ms > kClockStepMillisMax ? gained_ms : 0;
}

// A later start suffices to follow this node's last run, unless the clock has stepped back.
backup::RunId RecordingMachine::NextRun(const StreamPoint& now,
                                        const backup::ShardState& state) const {
  const bool stepped_back = ClockStep(now) < 0;
  const bool outranks = audits_.verdict() == Verdict::kOutrank;
  backup::RunId least = outranks ? std::max(mark_.run, audits_.rival()) : mark_.run;
  if (outranks || stepped_back) ++least.epoch;
  least.start_ms = stepped_back ? now.wall_ms : std::max(now.wall_ms, mark_.ms + 1);
  return std::max(least, {state.generation, state.epoch, least.start_ms});
}

void RecordingMachine::BeginRun(const StreamPoint& now, backup::ShardState state, Output* out) {
  const backup::RunId run = NextRun(now, state);
  const int64_t step_ms = ClockStep(now);
  state.clock_step_ms = step_ms == 0 ? std::nullopt : std::optional(std::abs(step_ms));
  state.resumes = past_.intact;
  state.resumed.reset();
  if (past_.intact && past_.last.has_value()) state.resumed = {past_.last->run, past_.last->end};
  if (mode_ == Mode::kIdle) {
    mark_ = {.shard = state.shard, .restorable_ms = mark_.restorable_ms};
    BeginChain(now, out);
  } else {
    state.fork = {mark_.run, mark_end_};
  }
  if (step_ms != 0) {
    out->warnings.push_back(StrCat("the clock has jumped ", step_ms < 0 ? "back" : "ahead", " by ",
                                   SpanText(step_ms), " since the shard's last mark"));
    if (mark_.restorable_ms > 0)
      mark_.restorable_ms = std::max<int64_t>(mark_.restorable_ms + step_ms, 0);
  }
  out->notices.push_back(StrCat("recording the run ", run.Text()));
  mode_ = Mode::kLeading;
  audits_ = {};
  audits_.OnNewOwners(now.wall_ms);
  state_ = std::move(state);
  mark_.run = run;
  mark_.ms = run.start_ms;
  end_demanded_ = true;
  EmitMark(now, /*announces_state=*/true, out);
}

void RecordingMachine::PutMark(const StreamPoint& now, bool announces_state, Output* out) {
  if (ClockStep(now) != 0 && state_.has_value()) return BeginRun(now, *state_, out);
  // A restore finds the moment before a new state by its time.
  mark_.ms = std::max(now.wall_ms, mark_.ms + (announces_state ? 1 : 0));
  EmitMark(now, announces_state, out);
}

void RecordingMachine::EmitMark(const StreamPoint& now, bool announces_state, Output* out) {
  // A new replica spools from this mark on, so only this node has the bytes before it.
  const bool ends_segment =
      end_demanded_ || now.attachments != marked_.attachments || IsSegmentDue(now);
  backup::Mark mark = mark_;
  mark.repeats = !announces_state && ends_segment;
  if (state_.has_value() && (announces_state || ends_segment)) mark.state = backup::ToJson(*state_);
  out->mark = mark.Text();
  marked_ = now;
  if (ends_segment) EndSegment(now, out);
}

RecordingOutput RecordingMachine::OnSnapshotBegun(const StreamPoint& now, backup::Base* base) {
  Output out;
  // A base right behind a run's first mark makes the run restorable from its start.
  if (leads() && (now.offset != mark_end_ || mark_.ms != mark_.run.start_ms)) {
    end_demanded_ = true;
    PutMark(now, /*announces_state=*/true, &out);
  }
  bases_.OnCut(mark_.ms);
  base->name.position = {mark_.run, now.offset};
  base->name.ms = mark_.ms;
  base->manifest.keep_ms = settings_.keep_ms;
  base->manifest.state = state_.value_or(backup::ShardState());
  return out;
}

// --- The chain. ---

RecordingOutput RecordingMachine::OnPrimaryMark(const StreamPoint& now, backup::Mark mark) {
  Output out;
  if (mode_ == Mode::kSuspended || mode_ == Mode::kClosed) return out;
  if (leads()) EndChain(Mode::kIdle, &out);
  if (std::exchange(mode_, Mode::kFollowing) != Mode::kFollowing) BeginChain(now, &out);
  if (!mark.state.empty())
    state_ = backup::FromJson<backup::ShardState>(std::exchange(mark.state, ""));
  if (IsSegmentDue(now)) EndSegment(now, &out);
  if (mark.stored > mark_.stored) out.drops_spool_up_to = mark.stored;
  mark_ = std::move(mark);
  mark_end_ = now.offset;
  return out;
}

RecordingOutput RecordingMachine::OnBreak() {
  Output out;
  EndChain(Mode::kIdle, &out);
  return out;
}

void RecordingMachine::BeginChain(const StreamPoint& now, Output* out) {
  out->begins_chain = true;
  past_ = {};
  segment_start_ = now;
  mark_.stored = 0;
}

void RecordingMachine::EndChain(Mode next, Output* out) {
  if (mode_ != Mode::kFollowing && !leads()) return;
  out->ends_chain = true;
  mode_ = next;
  state_.reset();
  bases_ = {};
  audits_ = {};
}

// A young run uploads more often, so that all shards soon have a moment in common.
int64_t RecordingMachine::SegmentPeriod() const {
  return std::min(settings_.upload_interval_ms,
                  std::max(kIdleMarkMillis, mark_.ms - mark_.run.start_ms) / 2);
}

bool RecordingMachine::IsSegmentDue(const StreamPoint& now) const {
  return now.offset - segment_start_.offset >= kSegmentBytes ||
         now.monotonic_ms - segment_start_.monotonic_ms >= SegmentPeriod();
}

void RecordingMachine::EndSegment(const StreamPoint& now, Output* out) {
  out->segment_end = leads() ? Output::SegmentEnd::kUpload : Output::SegmentEnd::kKeep;
  segment_start_ = now;
  end_demanded_ = false;
}

// The spool keeps what it has, so the gap begins as late as possible.
void RecordingMachine::WatchSpool(const RecordingTick& tick, Output* out) {
  const int64_t now_ms = tick.now.monotonic_ms;
  if (tick.spool.queued_bytes <= kQueuedBytesMax) disk_kept_up_ms_ = now_ms;
  if (mode_ == Mode::kSuspended) {
    out->clears_spool_error =
        tick.spool.bytes == 0 && !tick.base_runs && now_ms - suspended_ms_ >= kSuspensionMillisMin;
    if (out->clears_spool_error) mode_ = Mode::kIdle;
    return;
  }
  if (mode_ != Mode::kFollowing && !leads()) return;
  suspension_ = tick.spool.error;
  if (now_ms - disk_kept_up_ms_ > kSlowDiskMillis) suspension_ = "the spool's disk is too slow";
  if (tick.spool.bytes > settings_.spool_limit_bytes)
    suspension_ = "the spool has reached backup-spool-limit";
  if (suspension_.empty()) return;
  suspended_ms_ = now_ms;
  if (leads()) ++gaps_;
  out->warnings.push_back(StrCat("the recording is suspended, because ", suspension_,
                                 ". It resumes when the repository has the spool"));
  EndChain(Mode::kSuspended, out);
}

RecordingOutput RecordingMachine::Close(const StreamPoint& now, bool with_last_mark) {
  Output out;
  if (leads() && with_last_mark) PutMark(now, /*announces_state=*/false, &out);
  EndSegment(now, &out);
  mode_ = Mode::kClosed;
  return out;
}

// --- The repository. ---

void RecordingMachine::TakeResults(const RecordingTick& tick, Output* out) {
  if (tick.stored_base.has_value()) {
    out->notices.push_back(StrCat("stored the base ", tick.stored_base->Name()));
    bases_.OnStored();
  }
  if (!leads()) return;
  if (tick.stored_base.has_value() && !bases_.pending()) {
    if (mark_.base_ms == 0) audits_.AwaitLogOf(*tick.stored_base);
    mark_.base_ms = tick.stored_base->ms;
    end_demanded_ = true;  // The audit of the base follows the next upload.
  }
  for (const backup::Segment& segment : tick.uploaded) {
    if (segment.run != mark_.run) continue;
    mark_.stored = segment.end;
    audits_.OnUploaded(segment);
  }
  if (tick.audit.has_value() && tick.audit->own.id == mark_.run) TakeAudit(tick, *tick.audit, out);
  if (tick.survey.has_value() && tick.survey->own.id == mark_.run)
    TakeSurvey(tick, *tick.survey, out);
  if (tick.held_keep_ms <= settings_.keep_ms || retention_confirmed_) return;
  Warn(tick.now,
       StrCat(RetentionFall(tick.held_keep_ms, settings_.keep_ms),
              " after a day. Restore or confirm it with slotmesh backup start --keep"),
       out);
}

void RecordingMachine::TakeSurvey(const RecordingTick& tick, const backup::Audit& survey,
                                  Output* out) {
  if (audits_.OnStranger(tick, survey.stranger)) {
    Warn(tick.now,
         StrCat("the shard ", survey.stranger.shard,
                " records to this repository, but is not in this cluster. Give each copy of the "
                "cluster another backup-target"),
         out);
  }
  if (!audits_.OnSurvey(tick, survey)) return;
  Warn(tick.now,
       StrCat("the repository has lost objects that moments before ",
              backup::MomentText(survey.unbroken_since_ms), " need"),
       out);
}

void RecordingMachine::TakeAudit(const RecordingTick& tick, const backup::Audit& audit,
                                 Output* out) {
  const Verdict before = audits_.verdict();
  audits_.OnAudit(tick, audit);
  if (audits_.verdict() == Verdict::kYield) EndChain(Mode::kYielded, out);
  if (audit.rival.has_value()) return;
  if (audits_.verdict() != Verdict::kAlone) mark_.restorable_ms = audit.restorable_ms;
  mark_.base_ms = audit.base.has_value() ? audit.base->ms : 0;
  if (audit.base.has_value()) return bases_.CheckLogSize(tick, mark_, audit);
  bases_.Demand();
  if (before == Verdict::kBroken) return;
  ++gaps_;
  Warn(tick.now,
       StrCat("the repository lacks this shard's base or a part of its log, so the moments ",
              audit.restorable_ms == 0
                  ? ""
                  : StrCat("after ", backup::MomentText(audit.restorable_ms), " and "),
              "before its next base may be lost"),
       out);
}

void RecordingMachine::PlanWork(const RecordingTick& tick, const backup::ShardState& state,
                                Output* out) {
  const int64_t now_ms = tick.now.monotonic_ms;
  bases_.CheckPeriod(tick, mark_, leads());
  if (audits_.verdict() != Verdict::kBroken) bases_.EndBackoff();
  // The first base of a chain does not wait for one of an earlier chain.
  out->takes_base = bases_.TakeDemand(now_ms, tick.base_runs && !out->begins_chain);
  if (!leads() || mark_.base_ms == 0) return;
  out->audit = audits_.TakeRequest(state.shard, now_ms, SegmentPeriod() / 2);
  if (out->audit.has_value() && audits_.TakeSurvey()) out->survey = out->audit;
  if (out->survey.has_value() && state.clustered && IsLead(state))
    out->survey->owners = state.shards;
  const int64_t keep_ms = settings_.keep_ms;
  const int64_t period_ms =
      std::clamp(keep_ms / kPruningsPerRetention, kMillisPerSecond, 60 * kMinuteMillis);
  if (audits_.verdict() != Verdict::kRestorable || pruned_ms_ > now_ms - period_ms) return;
  pruned_ms_ = now_ms;
  audits_.OnPruned(mark_.ms - keep_ms);
  // The margin covers slots that were moving at the horizon, and restores that are running.
  const int64_t margin_ms = state.skew_ms + std::min(keep_ms, 10 * kMinuteMillis);
  out->pruning = {state.shard, keep_ms, margin_ms, retention_confirmed_,
                  IsLead(state) ? state.shards : std::vector<std::string>()};
}

void RecordingMachine::DemandBase() {
  if (mode_ == Mode::kYielded) mode_ = Mode::kIdle;
  if (leads()) bases_.Demand();
  audits_.Overrule();
  if (audits_.verdict() != Verdict::kBroken) warning_.clear();
}

void RecordingMachine::DemandAudit() {
  audits_.DemandFullAudit();
  end_demanded_ = true;
}

bool RecordingMachine::keeps_cluster_record() const {
  return leads() && state_.has_value() && IsLead(*state_) && audits_.rival() == backup::RunId();
}

// --- Health. ---

void RecordingMachine::Warn(const StreamPoint& now, const std::string& text, Output* out) {
  if (std::exchange(warning_, text) != text) out->warnings.push_back(text);
  warned_ms_ = now.monotonic_ms;
}

std::string RecordingMachine::OwnError() const {
  if (mode_ == Mode::kSuspended) return suspension_;
  if (mode_ == Mode::kYielded) {
    return "another node has recorded this shard for longer, so this one has stopped. If it is a "
           "copy, give it another backup-target. Otherwise stop the other node, and run slotmesh "
           "backup base";
  }
  if (audits_.stays_alone())
    return "the repository has nothing of another shard. All primaries must record to the same "
           "folder or bucket";
  if (audits_.verdict() == Verdict::kContested)
    return "a restore takes the data of a promoted replica that has recorded this shard. If this "
           "node has the right data, stop that one and run slotmesh backup base";
  if (leads() && state_.has_value() &&
      state_->skew_ms > admin::kBackupAgeSecondsMax * kMillisPerSecond)
    return StrCat("the clocks of the primaries differ by ", SpanText(state_->skew_ms),
                  ", and so do the shards of a restore");
  return "";
}

void RecordingMachine::WatchErrors(const RecordingTick& tick, Output* out) {
  const int64_t now_ms = tick.now.monotonic_ms;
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
    case Mode::kFollowing:
      status.phase = connected ? "standby" : "connecting";
      break;
    case Mode::kLeading:
      status.phase = audits_.verdict() == Verdict::kRestorable ? "recording" : "starting";
      if (!connected) status.phase = "connecting";
      break;
    case Mode::kSuspended:
    case Mode::kYielded:
      status.phase = "suspended";
      break;
    case Mode::kClosed:
      status.phase = "stopping";
      break;
  }
  return status;
}

}  // namespace slotmesh::node
