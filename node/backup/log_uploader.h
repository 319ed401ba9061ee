// Uploads the due files of the spool as segments, in order, on a thread of its own. Thread-safe.
#ifndef SLOTMESH_NODE_BACKUP_LOG_UPLOADER_H_
#define SLOTMESH_NODE_BACKUP_LOG_UPLOADER_H_

#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/names.h"
#include "node/backup/repository_worker.h"
#include "node/backup/spool.h"
#include "node/backup/spool_notes.h"
#include "node/snapshot/buffer_account.h"

namespace slotmesh::node {

// The segment that ends with the last mark which an earlier recorder has spooled.
std::optional<backup::Segment> LastSpooledSegment(const SpoolNotes& notes);

class LogUploader {
 public:
  // The worker must have stopped, or this object be gone, before `spool` is destroyed.
  LogUploader(Clock& clock, Spool& spool, const SpoolNotes& notes, BufferAccount buffers)
      : spool_(spool),
        notes_(notes),
        buffers_(std::move(buffers)),
        worker_(clock, [this] { return Step(); }) {}

  RepositoryWorker& worker() { return worker_; }
  const RepositoryWorker& worker() const { return worker_; }
  // The segments that were stored since the last call.
  std::vector<backup::Segment> TakeUploaded();

 private:
  absl::StatusOr<bool> Step();

  Spool& spool_;
  const SpoolNotes& notes_;
  const BufferAccount buffers_;
  std::mutex mutex_;
  std::vector<backup::Segment> uploaded_;
  RepositoryWorker worker_;  // Last, because its thread uses the other members.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_LOG_UPLOADER_H_
