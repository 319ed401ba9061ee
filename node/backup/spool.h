// Keeps the part of the replication stream on the local disk that the repository may still lack.
//
// The engine thread queues its calls for a thread that writes. A file is *due* once this node is to
// upload it. The uploader's thread takes the due files in order. Files that an earlier process has
// left are due. The spool syncs only when it ends, so a power loss may cost its last seconds.
#ifndef SLOTMESH_NODE_BACKUP_SPOOL_H_
#define SLOTMESH_NODE_BACKUP_SPOOL_H_

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "node/backup/recording_steps.h"
#include "node/persist/local_file.h"
#include "node/replication/backlog.h"
#include "node/snapshot/buffer_account.h"
#include "node/threads/serial_worker.h"

namespace slotmesh::node {

class Spool {
 public:
  struct File {
    std::string path;
    uint64_t begin = 0;  // In the stream.
    uint64_t bytes = 0;
    bool due = false;
  };

  // The files that a spool has left in `folder`, by their numbers.
  static std::map<uint64_t, File> FilesIn(const std::string& folder);
  // Removes those files, and returns their bytes.
  static uint64_t Clear(const std::string& folder);

  // The writing thread calls `on_due` when there are new due files.
  Spool(std::string folder, const BufferAccount& buffers, std::function<void()> on_due);
  ~Spool() { Finish(); }

  // --- Engine thread. ---
  // REQUIRES: the pieces are whole commands, and continue the open file if there is one.
  void Append(uint64_t offset, std::vector<Backlog::Piece> pieces);
  // Ends the open file. With `due`, all files become due.
  void EndSegment(bool due);
  // Removes the files that are not due, and that end at or before `offset`.
  void DropUpTo(uint64_t offset);
  void ClearError();
  SpoolUsage usage() const;
  // Writes and syncs what is queued. No call that queues may follow.
  void Finish();

  // --- The uploader's thread. ---
  std::optional<File> OldestDue() const;
  // REQUIRES: OldestDue() has returned a file.
  void RemoveOldest();

 private:
  absl::Status Write(uint64_t offset, const std::vector<Backlog::Piece>& pieces);
  void CloseFile();
  void DropFiles(uint64_t offset);

  const std::string folder_;
  const std::function<void()> on_due_;
  // Only the writing thread uses these members.
  uint64_t next_number_ = 0;
  std::shared_ptr<LocalFile> open_;
  File opened_;

  mutable std::mutex mutex_;  // Guards the members below.
  BufferCharge queued_;       // The pieces of the calls.
  std::deque<File> files_;    // Ended. The due ones come first.
  uint64_t disk_bytes_ = 0;
  size_t queued_due_ends_ = 0;
  std::string error_;
  SerialWorker writer_{std::chrono::minutes(1)};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_SPOOL_H_
