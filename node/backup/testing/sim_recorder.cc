#include "node/backup/testing/sim_recorder.h"

#include <algorithm>
#include <utility>

#include "admin/repository/stored_file.h"
#include "node/persist/aof_commands.h"
#include "node/replication/stream_tap.h"
#include "node/resp/numbers.h"
#include "node/resp/request_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node::backup_sim {
namespace {

std::string CommandText(Args words) {
  std::string text;
  AppendRequest(text, words);
  return text;
}

std::optional<backup::Mark> MarkOf(std::string_view command) {
  std::vector<std::string_view> words;
  AofCommands(command, 0).Next(&words);
  return IsMark(words) ? backup::Mark::Parse(words[1]) : std::nullopt;
}

}  // namespace

void ApplyCommands(std::string_view commands, Data* data) {
  AofCommands reader(commands, 0);
  for (std::vector<std::string_view> words; reader.Next(&words) == AofCommands::Step::kCommand;) {
    if (words.size() != 3) continue;
    uint64_t& value = data->at(ParseUint64(words[1]).value_or(kSlots));
    value = (words[0] == "MIX" ? value * 1'000'003 : 0) + ParseUint64(words[2]).value_or(0);
  }
}

SimRecorder::SimRecorder(Site& site, Disk disk, int64_t clock_ahead_ms)
    : site_(site),
      disk_(std::move(disk)),
      clock_ahead_ms_(clock_ahead_ms),
      marks_ahead_ms_(clock_ahead_ms),
      machine_(Now(), disk_.previous) {
  EndSegment(/*due=*/true);
}

StreamPoint SimRecorder::Now() const {
  StreamPoint now = stream_;
  now.wall_ms = site_.now_ms + marks_ahead_ms_;
  now.monotonic_ms = site_.now_ms;
  return now;
}

void SimRecorder::set_clock_ahead(int64_t ms) {
  clock_ahead_ms_ = ms;
  marks_ahead_ms_ = site_.old.time_never_goes_back ? std::max(marks_ahead_ms_, ms) : ms;
}

void SimRecorder::SetRecording(bool records) {
  if (records == this->records()) return;
  if (records) {
    machine_ = RecordingMachine(Now(), disk_.previous);
    return;
  }
  Perform(machine_.Close(Now(), /*with_last_mark=*/true));
  spools_ = disk_.previous.intact = snapshot_waits_ = false;
}

// --- The engine. ---

void SimRecorder::Append(const std::string& command) {
  ApplyCommands(command, &disk_.data);
  if (spools_ && (disk_.spool.empty() || disk_.spool.back().ended))
    disk_.spool.push_back({stream_.offset});
  if (spools_) disk_.spool.back().bytes += command;
  stream_.offset += command.size();
  unreplicated_.push_back(command);
}

void SimRecorder::NoteMark(const backup::Mark& mark) {
  disk_.previous.last = {.run = mark.run, .end = stream_.offset, .last_ms = mark.ms};
  disk_.marked_data = disk_.data;
  disk_.marked_ms = mark.ms;
}

void SimRecorder::Write(std::string_view verb, size_t slot, uint64_t value) {
  Append(CommandText({verb, StrCat(slot), StrCat(value)}));
  stream_.data_offset = stream_.offset;
  Perform(machine_.MarkWrites(Now()));
}

void SimRecorder::FullSync(SimRecorder& replica) {
  ++stream_.attachments;
  unreplicated_.clear();
  replica.Perform(replica.machine_.OnBreak());
  replica.disk_.data = disk_.data;
  replica.stream_ = stream_;
}

void SimRecorder::Replicate(SimRecorder& replica, size_t commands_max) {
  for (; commands_max > 0 && !unreplicated_.empty(); --commands_max, unreplicated_.pop_front()) {
    replica.Append(unreplicated_.front());
    const std::optional<backup::Mark> mark = MarkOf(unreplicated_.front());
    if (!mark.has_value()) continue;
    replica.Perform(replica.machine_.OnPrimaryMark(replica.Now(), *mark));
    if (replica.spools_) replica.NoteMark(*mark);
  }
}

// --- The driver. ---

void SimRecorder::Tick(const std::optional<backup::ShardState>& state, BaseTaker taker,
                       bool may_prune) {
  if (machine_.state() == nullptr) snapshot_waits_ = false;
  RecordingTick tick = std::exchange(results_, {});
  tick.now = Now();
  tick.settings = kSettings;
  tick.state = state;
  if (tick.state.has_value() && !site_.old.claims_no_run) tick.state->recorder = token_;
  tick.may_mark = tick.surely_primary = state.has_value();
  tick.taker = taker;
  for (const SpoolFile& file : disk_.spool) tick.spool.bytes += file.bytes.size();
  tick.base_runs = snapshot_waits_ || base_.has_value();
  RecordingOutput out = machine_.OnTick(tick);
  if (!may_prune) out.pruning.reset();
  Perform(out);
  if (snapshot_waits_ && machine_.state() != nullptr && site_.Chance(80)) BeginSnapshot();
  results_.error = std::string(Work().message());
  if (!results_.error.empty()) repository_.reset();
}

void SimRecorder::Perform(const RecordingOutput& out) {
  using SegmentEnd = RecordingOutput::SegmentEnd;
  if (out.stops_spooling) EndSegment(/*due=*/true);
  if (out.stops_spooling || out.starts_spooling)
    spools_ = disk_.previous.intact = out.starts_spooling;
  if (const std::optional<backup::Mark> mark = backup::Mark::Parse(out.mark)) {
    Append(CommandText({"PING", out.mark}));
    machine_.OnMarkAppended(stream_.offset);
    NoteMark(*mark);
  }
  if (out.segment_end != SegmentEnd::kNo) EndSegment(out.segment_end == SegmentEnd::kUpload);
  std::erase_if(disk_.spool, [&out](const SpoolFile& file) {
    return file.ended && !file.due && file.begin + file.bytes.size() <= out.drops_spool_up_to;
  });
  if (out.audit.has_value()) audit_ = out.audit;
  if (out.background_audit.has_value() && !site_.old.trusts_uploads)
    background_audit_ = out.background_audit;
  if (out.pruning.has_value()) pruning_ = out.pruning;
  if (out.takes_base) base_.reset();
  snapshot_waits_ |= out.takes_base;
}

void SimRecorder::EndSegment(bool due) {
  for (SpoolFile& file : disk_.spool) {
    file.ended = true;
    file.due |= due;
  }
}

void SimRecorder::BeginSnapshot() {
  snapshot_waits_ = false;
  backup::Base& base = base_.emplace(backup::Base{.name = {.token = site_.random() % 1000}});
  Perform(machine_.OnSnapshotBegun(Now(), &base));
  base.manifest.file.name = base.FileName();
  base_bytes_.clear();
  for (size_t slot = 0; slot < kSlots; ++slot)
    base_bytes_ += CommandText({"SET", StrCat(slot), StrCat(disk_.data[slot])});
  if (site_.Chance(5)) base_.reset();  // The snapshot fails.
}

// --- The threads. ---

absl::Status SimRecorder::Work() {
  if (!repository_.has_value()) {
    auto opened = site_.store.Open(
        machine_.creates_repository() ? std::string(backup::kRepositoryIdBytes, 'n') : "");
    if (!opened.ok()) return opened.status();
    repository_.emplace(*std::move(opened));
  }
  backup::Repository& repository = *repository_;
  absl::Status status = UploadSpool(repository);
  if (audit_.has_value() && site_.Chance(80)) {
    ASSIGN_OR_RETURN(const backup::Audit audit, RunAudit(repository, *audit_));
    results_.audit = audit;
    audit_.reset();
  }
  status.Update(UploadBase(repository));
  if (background_audit_.has_value() && site_.Chance(80)) {
    ASSIGN_OR_RETURN(const backup::Audit background_audit,
                     backup::AuditFully(repository, *background_audit_));
    results_.background_audit = background_audit;
    background_audit_.reset();
  }
  if (!pruning_.has_value() || site_.Chance(90)) return status;
  ASSIGN_OR_RETURN(const auto expired, backup::FindExpired(repository, *pruning_));
  pruning_.reset();
  if (!expired.names.empty()) site_.prune(expired.names);
  return status;
}

absl::Status SimRecorder::UploadSpool(backup::Repository& repository) {
  for (; !disk_.spool.empty() && disk_.spool.front().due && site_.Chance(85);
       disk_.spool.pop_front()) {
    const SpoolFile& file = disk_.spool.front();
    for (const backup::SegmentContent& content :
         backup::SplitIntoSegments(file.bytes, file.begin)) {
      RETURN_IF_ERROR(backup::StoreSegment(repository, content));
      results_.uploaded.push_back(content.segment);
    }
  }
  return absl::OkStatus();
}

absl::Status SimRecorder::UploadBase(backup::Repository& repository) {
  if (!base_.has_value() || site_.Chance(50)) return absl::OkStatus();
  backup::Base& base = *base_;
  if (base.manifest.file.pieces == 0)
    return backup::AppendPiece(repository, base_bytes_, &base.manifest.file);
  RETURN_IF_ERROR(backup::StoreManifest(repository, base));
  results_.stored_base = base.name;
  base_.reset();
  return absl::OkStatus();
}

absl::StatusOr<backup::Audit> SimRecorder::RunAudit(backup::Repository& repository,
                                                    const backup::AuditRequest& request) {
  if (!site_.old.trusts_uploads) return auditor_.Run(repository, request);
  ASSIGN_OR_RETURN(const auto bases, repository.List(backup::ShardFolders(request.shard).bases));
  const backup::Segment& last = request.uploaded.back();
  backup::Audit audit{.own = {last.run}, .restorable_ms = last.last_ms};
  if (machine_.state() != nullptr) audit.shards = machine_.state()->shards;
  for (const std::string& name : bases)
    audit.base = std::max(audit.base, backup::BaseName::Parse(name));
  return audit;
}

}  // namespace slotmesh::node::backup_sim
