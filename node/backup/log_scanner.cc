#include "node/backup/log_scanner.h"

#include "slots/base/status_macros.h"

namespace slotmesh::node {

void LogScanner::Audit(const backup::AuditRequest& request) {
  const std::lock_guard lock(mutex_);
  background_audit_ = std::make_shared<backup::AuditRequest>(request);
  worker_.Wake();
}

void LogScanner::Prune(const backup::Retention& retention) {
  const std::lock_guard lock(mutex_);
  pruning_ = retention;
  worker_.Wake();
}

void LogScanner::CancelPruning() {
  const std::lock_guard lock(mutex_);
  pruning_.reset();
  pruning_cancelled_ = true;
}

LogScanner::Results LogScanner::TakeResults() {
  const std::lock_guard lock(mutex_);
  return std::exchange(results_, {});
}

// A step prunes even after an audit, so that an error of the pruning stays visible.
absl::StatusOr<bool> LogScanner::Step() {
  std::unique_lock lock(mutex_);
  const std::shared_ptr<const backup::AuditRequest> request = background_audit_;
  if (request == nullptr && !pruning_.has_value() && expired_.empty()) return false;
  lock.unlock();
  ASSIGN_OR_RETURN(backup::Repository* const repository, worker_.Connect());
  const BufferCharge listing(buffers_, listing_bytes_);
  if (request != nullptr) {
    ASSIGN_OR_RETURN(const backup::Audit audit, backup::AuditFully(*repository, *request));
    listing_bytes_ = audit.listing_bytes;
    // If the repository has lost objects, the expired ones may be the last that can be restored.
    if (!audit.base.has_value()) CancelPruning();
    const std::lock_guard relock(mutex_);
    if (background_audit_ == request) background_audit_.reset();  // A newer request stays.
    results_.background_audit = audit;
  }
  RETURN_IF_ERROR(PruneOnce(*repository));
  return true;
}

// Deletes only one object, so that a long pruning holds up neither Stop() nor an audit.
absl::Status LogScanner::PruneOnce(backup::Repository& repository) {
  std::unique_lock lock(mutex_);
  if (std::exchange(pruning_cancelled_, false)) expired_.clear();
  const std::optional<backup::Retention> pruning = pruning_;
  lock.unlock();
  if (!expired_.empty()) {
    RETURN_IF_ERROR(repository.Delete(expired_.front()));
    expired_.pop_front();
  } else if (pruning.has_value()) {
    ASSIGN_OR_RETURN(const backup::Expired expired, backup::FindExpired(repository, *pruning));
    expired_.assign(expired.names.begin(), expired.names.end());
    lock.lock();
    pruning_.reset();
    results_.held_keep_ms = expired.held_keep_ms;
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::node
