#include "node/backup/surveyor.h"

namespace slotmesh::node {

void Surveyor::Survey(const backup::AuditRequest& request) {
  const std::lock_guard lock(mutex_);
  survey_ = std::make_shared<backup::AuditRequest>(request);
  worker_.Wake();
}

void Surveyor::Prune(const backup::Retention& retention) {
  const std::lock_guard lock(mutex_);
  pruning_ = retention;
  worker_.Wake();
}

Surveyor::Results Surveyor::TakeResults() {
  const std::lock_guard lock(mutex_);
  return std::exchange(results_, {});
}

// A step prunes even after a survey, so that an error of the pruning stays visible.
absl::StatusOr<bool> Surveyor::Step() {
  std::unique_lock lock(mutex_);
  const std::shared_ptr<const backup::AuditRequest> request = survey_;
  const std::optional<backup::Retention> pruning = pruning_;
  lock.unlock();
  if (request == nullptr && !pruning.has_value() && expired_.empty()) return false;
  const absl::StatusOr<backup::Repository*> repository = worker_.Connect();
  if (!repository.ok()) return repository.status();
  const BufferCharge listing(buffers_, listing_bytes_);
  if (request != nullptr) {
    const absl::StatusOr<backup::Audit> survey = backup::AuditFully(**repository, *request);
    if (!survey.ok()) return survey.status();
    listing_bytes_ = survey->listing_bytes;
    // If the repository has lost objects, the expired ones may be the last that can be restored.
    if (!survey->base.has_value()) expired_.clear();
    const std::lock_guard relock(mutex_);
    if (survey_ == request) survey_.reset();
    results_.survey = *survey;
  }
  if (!expired_.empty()) {
    if (absl::Status deleted = (*repository)->Delete(expired_.front()); !deleted.ok())
      return deleted;
    expired_.pop_front();
  } else if (pruning.has_value()) {
    const absl::StatusOr<backup::Expired> expired = backup::FindExpired(**repository, *pruning);
    if (!expired.ok()) return expired.status();
    expired_.assign(expired->names.begin(), expired->names.end());
    lock.lock();
    pruning_.reset();
    results_.held_keep_ms = expired->held_keep_ms;
  }
  return true;
}

}  // namespace slotmesh::node
