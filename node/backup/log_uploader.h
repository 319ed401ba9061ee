// Uploads the due files of the spool as segments, in order, on a thread of its own. Thread-safe.
#ifndef SLOTMESH_NODE_BACKUP_LOG_UPLOADER_H_
#define SLOTMESH_NODE_BACKUP_LOG_UPLOADER_H_

#include <mutex>
#include <optional>
#include <utility>

#include "absl/status/statusor.h"
#include "admin/repository/names.h"
#include "node/backup/spool.h"
#include "node/backup/target_worker.h"
#include "node/snapshot/buffer_account.h"

namespace slotmesh::node {

class LogUploader {
 public:
  // The worker must have stopped, or this object be gone, before `spool` is destroyed.
  LogUploader(Clock& clock, Spool& spool, BufferAccount buffers)
      : spool_(spool), buffers_(std::move(buffers)), worker_(clock, [this] { return Step(); }) {}

  TargetWorker& worker() { return worker_; }
  const TargetWorker& worker() const { return worker_; }
  // The target has all earlier files of the spool too.
  std::optional<backup::Segment> last_stored() const;

 private:
  absl::StatusOr<bool> Step();

  Spool& spool_;
  const BufferAccount buffers_;
  mutable std::mutex mutex_;
  std::optional<backup::Segment> last_stored_;
  TargetWorker worker_;  // Last, because its thread uses the other members.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_LOG_UPLOADER_H_
