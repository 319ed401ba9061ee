#include "node/backup/housekeeper.h"

#include <algorithm>

#include "admin/repository/contents.h"
#include "admin/repository/stored_file.h"
#include "slots/base/status_macros.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {

void Housekeeper::StoreBase(std::shared_ptr<BaseUpload> upload) {
  const std::lock_guard lock(mutex_);
  requests_.base = std::move(upload);
  results_.stored_base.reset();
  worker_.Wake();
}

void Housekeeper::Audit(const backup::AuditRequest& request) {
  const std::lock_guard lock(mutex_);
  requests_.audit = std::make_shared<backup::AuditRequest>(request);
  worker_.Wake();
}

void Housekeeper::StoreRecord(int64_t ms, std::string json) {
  const std::lock_guard lock(mutex_);
  if (requests_.record != nullptr && requests_.record->json == json) return;
  requests_.record = json.empty() ? nullptr : std::make_shared<Record>(Record{ms, std::move(json)});
  worker_.Wake();
}

void Housekeeper::set_rate_limit(uint64_t bytes_per_second) {
  const std::lock_guard lock(mutex_);
  rate_limit_ = bytes_per_second;
}

Housekeeper::Results Housekeeper::TakeResults() {
  const std::lock_guard lock(mutex_);
  results_.has_base = requests_.base != nullptr;
  return std::exchange(results_, {});
}

// A request stays until it has succeeded, so its error stays visible. The order is that of urgency.
absl::StatusOr<bool> Housekeeper::Step() {
  std::unique_lock lock(mutex_);
  const Requests requests = requests_;
  lock.unlock();
  const auto& [record, audit, base] = requests;
  if ((!record || record->stored) && !audit && !base) return false;
  ASSIGN_OR_RETURN(backup::Repository* const repository, worker_.Connect());
  RETURN_IF_ERROR(StepRecord(*repository, requests));
  RETURN_IF_ERROR(StepAudit(*repository, requests));
  if (base) RETURN_IF_ERROR(StepBase(*repository, base));
  return true;
}

absl::Status Housekeeper::StepRecord(backup::Repository& repository, const Requests& requests) {
  if (requests.record == nullptr) return absl::OkStatus();
  Record& record = *requests.record;
  if (record.stored && requests.audit != nullptr) {
    // A copy of the cluster or a clock that was ahead may have left a later record, which a restore
    // would prefer.
    const int64_t now_ms = clock_.WallMicros() / kMicrosPerMilli + 1;
    const absl::StatusOr<int64_t> in_force = backup::FindClusterRecord(repository, now_ms);
    if (!in_force.ok() && !absl::IsNotFound(in_force.status())) return in_force.status();
    record.stored = in_force.value_or(0) == record.ms;
    if (!record.stored) record.ms = now_ms;
  }
  if (record.stored) return absl::OkStatus();
  RETURN_IF_ERROR(repository.Put(backup::ClusterRecordName(record.ms), record.json));
  RETURN_IF_ERROR(repository.CheckIdentity());
  record.stored = true;
  return absl::OkStatus();
}

absl::Status Housekeeper::StepAudit(backup::Repository& repository, const Requests& requests) {
  if (requests.audit == nullptr) return absl::OkStatus();
  const BufferCharge listing(buffers_, auditor_.listing_bytes());
  ASSIGN_OR_RETURN(const backup::Audit audit, auditor_.Run(repository, *requests.audit));
  const std::lock_guard lock(mutex_);
  if (requests_.audit == requests.audit) requests_.audit.reset();  // A newer request stays.
  results_.audit = audit;
  return absl::OkStatus();
}

// A step stores only one piece, so that audits continue during a long upload.
absl::Status Housekeeper::StepBase(backup::Repository& repository,
                                   const std::shared_ptr<BaseUpload>& upload) {
  backup::Base& base = upload->base;
  backup::StoredFile& stored = base.manifest.file;
  std::unique_lock lock(mutex_);
  const uint64_t rate = rate_limit_;
  lock.unlock();
  const uint64_t left = upload->file->size() - stored.bytes;
  if (left == 0) {
    RETURN_IF_ERROR(backup::StoreManifest(repository, base));
    lock.lock();
    // A base that was replaced meanwhile must not count as its successor.
    if (requests_.base != upload) return absl::OkStatus();
    requests_.base.reset();
    results_.stored_base = base.name;
    return absl::OkStatus();
  }
  const int64_t begin_ns = clock_.MonotonicNanos();
  const uint64_t bytes = std::min<uint64_t>(left, backup::PieceBytesFor(rate));
  const BufferCharge piece_and_object(buffers_, 2 * MemoryOfString(bytes));
  ASSIGN_OR_RETURN(const std::string piece, upload->file->Read(stored.bytes, bytes));
  RETURN_IF_ERROR(backup::AppendPiece(repository, piece, &stored));
  if (rate == 0) return absl::OkStatus();  // There is no limit.
  const absl::Duration allowed =
      absl::Seconds(static_cast<double>(piece.size()) / static_cast<double>(rate));
  worker_.Pause(allowed - absl::Nanoseconds(clock_.MonotonicNanos() - begin_ns));
  return absl::OkStatus();
}

}  // namespace slotmesh::node
