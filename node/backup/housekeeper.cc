#include "node/backup/housekeeper.h"

#include <algorithm>

#include "admin/repository/contents.h"
#include "admin/repository/stored_file.h"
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

void Housekeeper::KeepRecord(int64_t ms, std::string json) {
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
  const absl::StatusOr<backup::Repository*> connected = worker_.Connect();
  if (!connected.ok()) return connected.status();
  backup::Repository& repository = **connected;
  absl::Status status = StepRecord(repository, requests);
  if (status.ok()) status = StepAudit(repository, requests);
  if (status.ok() && base) status = StepBase(repository, base);
  if (!status.ok()) return status;
  return true;
}

// A copy of the cluster or a clock that was ahead may have left a later record.
absl::Status Housekeeper::StepRecord(backup::Repository& repository, const Requests& requests) {
  if (requests.record == nullptr) return absl::OkStatus();
  Record& record = *requests.record;
  if (record.stored && requests.audit != nullptr) {
    const int64_t now_ms = clock_.WallMicros() / kMicrosPerMilli + 1;
    const absl::StatusOr<int64_t> in_force = backup::FindClusterRecord(repository, now_ms);
    if (!in_force.ok() && !absl::IsNotFound(in_force.status())) return in_force.status();
    record.stored = in_force.value_or(0) == record.ms;
    if (!record.stored) record.ms = now_ms;
  }
  if (record.stored) return absl::OkStatus();
  absl::Status status = repository.Put(backup::ClusterRecordName(record.ms), record.json);
  if (status.ok()) status = repository.CheckIdentity();
  record.stored = status.ok();
  return status;
}

absl::Status Housekeeper::StepAudit(backup::Repository& repository, const Requests& requests) {
  if (requests.audit == nullptr) return absl::OkStatus();
  const BufferCharge listing(buffers_, auditor_.listing_bytes());
  const absl::StatusOr<backup::Audit> audit = auditor_.Run(repository, *requests.audit);
  if (!audit.ok()) return audit.status();
  const std::lock_guard lock(mutex_);
  if (requests_.audit == requests.audit) requests_.audit.reset();
  results_.audit = *audit;
  return absl::OkStatus();
}

absl::Status Housekeeper::StepBase(backup::Repository& repository,
                                   const std::shared_ptr<BaseUpload>& upload) {
  backup::Base& base = upload->base;
  backup::StoredFile& stored = base.manifest.file;
  std::unique_lock lock(mutex_);
  const uint64_t rate = rate_limit_;
  lock.unlock();
  const uint64_t left = upload->file->size() - stored.bytes;
  if (left == 0) {
    absl::Status status = backup::StoreManifest(repository, base);
    lock.lock();
    if (!status.ok() || requests_.base != upload) return status;
    requests_.base.reset();
    results_.stored_base = base.name;
    return status;
  }
  const int64_t begin_ns = clock_.MonotonicNanos();
  const uint64_t bytes = std::min<uint64_t>(left, backup::PieceBytesFor(rate));
  const BufferCharge piece_and_object(buffers_, 2 * MemoryOfString(bytes));
  const auto piece = upload->file->Read(stored.bytes, bytes);
  absl::Status status =
      piece.ok() ? backup::AppendPiece(repository, *piece, &stored) : piece.status();
  if (!status.ok() || rate == 0) return status;
  worker_.Pause(absl::Seconds(static_cast<double>(piece->size()) / static_cast<double>(rate)) -
                absl::Nanoseconds(clock_.MonotonicNanos() - begin_ns));
  return status;
}

}  // namespace slotmesh::node
