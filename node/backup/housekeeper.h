// Uploads bases and the cluster's users and settings, and runs the audits, on a thread of its own.
// Thread-safe.
#ifndef SLOTMESH_NODE_BACKUP_HOUSEKEEPER_H_
#define SLOTMESH_NODE_BACKUP_HOUSEKEEPER_H_

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "admin/repository/auditor.h"
#include "node/backup/repository_worker.h"
#include "node/persist/local_file.h"
#include "node/snapshot/buffer_account.h"

namespace slotmesh::node {

class Housekeeper {
 public:
  struct BaseUpload {
    backup::Base base;  // Its manifest has no pieces yet.
    std::shared_ptr<LocalFile> file;
  };
  struct Results {
    std::optional<backup::BaseName> stored_base;
    std::optional<backup::Audit> audit;
    bool has_base = false;  // An upload is still running.
  };

  Housekeeper(Clock& clock, BufferAccount buffers)
      : clock_(clock), buffers_(std::move(buffers)), worker_(clock, [this] { return Step(); }) {}

  RepositoryWorker& worker() { return worker_; }
  const RepositoryWorker& worker() const { return worker_; }

  // Each of these replaces an earlier request of its kind that is not done. Null cancels a base.
  void StoreBase(std::shared_ptr<BaseUpload> upload);
  void Audit(const backup::AuditRequest& request);
  // Stores the users and settings as those from `ms` on, if they have changed. Each audit stores
  // them again if another record has come into force. An empty `json` ends that.
  void StoreRecord(int64_t ms, std::string json);

  void set_rate_limit(uint64_t bytes_per_second);
  Results TakeResults();

 private:
  struct Record {
    int64_t ms = 0;
    std::string json;
    bool stored = false;
  };
  // Only the worker's thread changes what these point to.
  struct Requests {
    std::shared_ptr<Record> record;
    std::shared_ptr<const backup::AuditRequest> audit;
    std::shared_ptr<BaseUpload> base;
  };

  absl::StatusOr<bool> Step();
  // These two do nothing without their request.
  absl::Status StepRecord(backup::Repository& repository, const Requests& requests);
  absl::Status StepAudit(backup::Repository& repository, const Requests& requests);
  absl::Status StepBase(backup::Repository& repository, const std::shared_ptr<BaseUpload>& upload);

  Clock& clock_;
  const BufferAccount buffers_;
  backup::Auditor auditor_;  // Only the worker's thread uses it.

  std::mutex mutex_;  // Guards the members below.
  Requests requests_;
  uint64_t rate_limit_ = 0;
  Results results_;
  RepositoryWorker worker_;  // Last, because its thread uses the other members.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_HOUSEKEEPER_H_
