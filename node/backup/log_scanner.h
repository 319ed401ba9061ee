// Runs the background audits and the prunings, on a thread of its own. Both list a shard's whole
// log, which may take minutes. On the thread of the other audits, that would make the backup look
// behind. Thread-safe.
#ifndef SLOTMESH_NODE_BACKUP_LOG_SCANNER_H_
#define SLOTMESH_NODE_BACKUP_LOG_SCANNER_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "admin/repository/auditor.h"
#include "admin/repository/retention.h"
#include "node/backup/repository_worker.h"
#include "node/snapshot/buffer_account.h"

namespace slotmesh::node {

class LogScanner {
 public:
  struct Results {
    std::optional<backup::Audit> background_audit;
    int64_t held_keep_ms = 0;
  };

  LogScanner(Clock& clock, BufferAccount buffers)
      : buffers_(std::move(buffers)), worker_(clock, [this] { return Step(); }) {}

  RepositoryWorker& worker() { return worker_; }

  // Each of these replaces an earlier request of its kind that is not done.
  void Audit(const backup::AuditRequest& request);
  void Prune(const backup::Retention& retention);
  // Ends the requested pruning. At most one more object is deleted.
  void CancelPruning();
  Results TakeResults();

 private:
  absl::StatusOr<bool> Step();
  absl::Status PruneOnce(backup::Repository& repository);

  const BufferAccount buffers_;
  // Only the worker's thread uses these members.
  std::deque<std::string> expired_;  // The objects that are still to be deleted.
  uint64_t listing_bytes_ = 0;       // Of the last listing, as an estimate for the next.

  std::mutex mutex_;  // Guards the members below.
  std::shared_ptr<const backup::AuditRequest> background_audit_;
  std::optional<backup::Retention> pruning_;
  bool pruning_cancelled_ = false;
  Results results_;
  RepositoryWorker worker_;  // Last, because its thread uses the other members.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_LOG_SCANNER_H_
