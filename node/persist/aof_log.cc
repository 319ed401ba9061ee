#include "node/persist/aof_log.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/codec/crc64.h"
#include "node/persist/aof_commands.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

constexpr int64_t kSyncMillis = 1000;
// A write to a file that is being synced would wait for it: it is put off so long.
constexpr int64_t kPutOffMillis = 2000;
// What the file says is summed up in pieces of that many bytes, or when so much time has passed.
constexpr uint64_t kAofSumBytes = 64 << 10;
constexpr int64_t kSumMillis = 1000;
// The log frees its empty buffer once no piece has begun for this long. Steady writes reuse it.
constexpr int64_t kIdleMillis = 3 * kSumMillis;

}  // namespace

void AofLog::Use(std::shared_ptr<AppendFile> file) {
  if (file_ == nullptr) journal_.Subscribe(*this);
  // The file is read on its own: it says which database it begins in.
  journal_.ForceSelect();
  file_ = std::move(file);
  if (std::exchange(spoilt_, false)) {
    status_ = absl::OkStatus();
    buffer_.Clear();
  }
  noted_s_ = 0;
  noted_id_.reset();
  offset_due_ = true;
  sum_ = 0;
  summed_bytes_ = 0;
  unsynced_ = sync_begun_ = false;
  size_at_sync_ = file_->size();
}

void AofLog::Stop() {
  if (file_ == nullptr) return;
  journal_.Unsubscribe(*this);
  file_.reset();
  buffer_.Clear();
  spoilt_ = sync_begun_ = false;
  status_ = absl::OkStatus();
  // What comes next may be another stream, whose offsets have nothing to do with these.
  written_offset_ = syncing_offset_ = synced_offset_ = 0;
}

void AofLog::OnUnit(const JournalUnit& unit) {
  const bool data = std::any_of(unit.effects.begin(), unit.effects.end(),
                                [](const Effect& effect) { return effect.changes_data(); });
  if (data && unit.effects.front().origin != Origin::kAofLoad) {
    if (std::exchange(signature_due_, false)) buffer_.Append(AofSumNote(0, 0));
    if (config_.aof_timestamp_enabled) NoteTime();
    buffer_.Append(unit.resp);
    offset_due_ = true;
    return;
  }
  // It stands in the file already, or has no place there. The next one says its database anew.
  if (unit.effects.front().origin != Origin::kControl) journal_.ForceSelect();
}

// Before what happens in a new second, so that the file can be cut back to an earlier one.
void AofLog::NoteTime() {
  const int64_t now_s = wall_ms_() / kMillisPerSecond;
  if (now_s <= noted_s_) return;
  noted_s_ = now_s;
  buffer_.Append(absl::StrCat("#TS:", now_s, "\r\n"));
}

// A restarted primary compares the last offset note with its replicas' offsets (SAFETY 14). The
// note shares the write and the sync of the commands before it.
void AofLog::NoteOffset() {
  if (!std::exchange(offset_due_, false) || !config_.cluster_enabled || journal_.offset() == 0)
    return;
  const std::string_view id = replication_id_ ? replication_id_() : "";
  if (noted_id_ != id) buffer_.Append(AofReplicationIdNote(noted_id_.emplace(id)));
  buffer_.Append(AofOffsetNote(journal_.offset()));
}

Fsync AofLog::policy() const {
  const bool leaves = config_.no_appendfsync_on_rewrite && others_write_ && others_write_();
  return leaves ? Fsync::kNo : config_.appendfsync;
}

// Writes do not wait for the syncs of SyncAhead, or a rewrite would widen what a crash can lose.
bool AofLog::MustWait(int64_t now_ms) {
  if (config_.appendfsync != Fsync::kEverySecond || syncing_ahead_ || !sync_thread_.busy()) {
    waits_since_ms_ = 0;
    return false;
  }
  if (waits_since_ms_ == 0) waits_since_ms_ = now_ms;
  if (now_ms - waits_since_ms_ < kPutOffMillis) return true;
  ++syncs_awaited_;
  waits_since_ms_ = 0;
  return false;
}

void AofLog::Write(int64_t now_ms) {
  if (before_write_) before_write_();
  do {
    const std::string_view chunk = buffer_.front();
    status_ = file_->Append(chunk);
    if (absl::IsDataLoss(status_)) Spoil(status_);
    if (!status_.ok()) return;
    if (summed_bytes_ == 0) summed_since_ms_ = now_ms;
    sum_ = Crc64(sum_, chunk);
    summed_bytes_ += chunk.size();
    unsynced_ = true;
    buffer_.PopFront();
  } while (!buffer_.empty());
  written_offset_ = journal_.offset();
}

bool AofLog::SumIsDue(int64_t now_ms) const {
  if (summed_bytes_ == 0) return false;
  return summed_bytes_ >= kAofSumBytes || now_ms - summed_since_ms_ >= kSumMillis;
}

void AofLog::WriteSum() {
  status_ = file_->Append(AofSumNote(summed_bytes_, sum_));
  if (absl::IsDataLoss(status_)) Spoil(status_);
  if (!status_.ok()) return;
  sum_ = 0;
  summed_bytes_ = 0;
  unsynced_ = true;
}

void AofLog::Spoil(const absl::Status& status) {
  spoilt_ = true;
  status_ = status;
}

void AofLog::Sync() {
  // Of two syncs of a file, one alone is told of an error.
  sync_thread_.Wait();
  EndSync();
  if (spoilt_) return;
  const absl::Status status = file_->Sync();
  if (!status.ok()) return Spoil(status);
  unsynced_ = false;
  synced_offset_ = written_offset_;
}

void AofLog::SyncEverySecond(int64_t now_ms) {
  if (sync_thread_.busy() || !unsynced_ || now_ms - last_sync_ms_ < kSyncMillis) return;
  last_sync_ms_ = now_ms;
  syncing_ahead_ = false;
  BeginSync();
}

void AofLog::BeginSync() {
  unsynced_ = false;
  syncing_offset_ = written_offset_;
  size_at_sync_ = file_->size();
  sync_begun_ = true;
  sync_thread_.Begin(file_);
}

void AofLog::EndSync() {
  if (!sync_begun_ || sync_thread_.busy()) return;
  synced_offset_ = synced_offset();
  sync_begun_ = false;
  const absl::Status status = sync_thread_.status();
  if (!status.ok()) Spoil(status);
}

bool AofLog::SyncAhead() {
  if (file_ == nullptr || config_.appendfsync == Fsync::kAlways) return true;
  if (sync_thread_.busy()) return false;
  EndSync();
  if (spoilt_) return true;
  if (!buffer_.empty() && unsynced_bytes() > kLittleBytes) Write(last_sync_ms_);
  if (!status_.ok() || unsynced_bytes() <= kLittleBytes || syncs_ahead_ == kSyncsAheadMax) {
    syncs_ahead_ = 0;
    return true;
  }
  ++syncs_ahead_;
  syncing_ahead_ = true;
  BeginSync();
  return false;
}

bool AofLog::Flush(int64_t now_ms) {
  if (file_ == nullptr) return true;
  if (!spoilt_) WriteAndSync(now_ms);
  const bool is_idle = buffer_.empty() && now_ms - summed_since_ms_ >= kIdleMillis;
  if (spoilt_ || is_idle) buffer_.Clear();
  const bool kept = !spoilt_ && buffer_.empty() && !unsynced_;
  return kept || policy() != Fsync::kAlways;
}

void AofLog::WriteAndSync(int64_t now_ms) {
  NoteOffset();
  const bool sum = SumIsDue(now_ms);
  if (buffer_.empty() && !unsynced_ && !sync_begun_ && !sum && status_.ok()) return;
  if ((sum || !buffer_.empty()) && !MustWait(now_ms)) {
    Write(now_ms);
    if (status_.ok() && SumIsDue(now_ms)) WriteSum();
  }
  EndSync();
  if (spoilt_) return;
  switch (policy()) {
    case Fsync::kAlways:
      if (unsynced_ && buffer_.empty()) Sync();
      break;
    case Fsync::kEverySecond:
      SyncEverySecond(now_ms);
      break;
    case Fsync::kNo:
      break;
  }
}

absl::Status AofLog::SyncNow() {
  if (file_ == nullptr) return absl::OkStatus();
  if (spoilt_) return status_;
  NoteOffset();
  Write(last_sync_ms_);
  if (status_.ok() && summed_bytes_ > 0) WriteSum();
  if (status_.ok()) Sync();
  if (status_.ok()) size_at_sync_ = file_->size();
  return status_;
}

}  // namespace slotmesh::node
