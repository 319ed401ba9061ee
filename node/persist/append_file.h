// A file that only grows, and the thread that syncs it to disk.
#ifndef SLOTMESH_NODE_PERSIST_APPEND_FILE_H_
#define SLOTMESH_NODE_PERSIST_APPEND_FILE_H_

#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/threads/serial_worker.h"

namespace slotmesh::node {

// Append and size on one thread; Sync on any.
class AppendFile {
 public:
  virtual ~AppendFile() = default;
  // All of the bytes or none: what a full disk took of them is cut off again. DATA_LOSS if it could
  // not be. The error is what the system said.
  virtual absl::Status Append(std::string_view bytes) = 0;
  // After an error nobody knows what is on disk: the system forgets what it could not write, and
  // the next sync has nothing to complain of.
  virtual absl::Status Sync() = 0;
  virtual uint64_t size() const = 0;
};

// Goes on behind what the file has.
absl::StatusOr<std::shared_ptr<AppendFile>> OpenAppendFile(const std::string& path);
// An empty one; what an earlier attempt left under its name is gone.
absl::StatusOr<std::shared_ptr<AppendFile>> CreateAppendFile(const std::string& path);

// Syncs one file at a time in the background. All methods on one thread.
class SyncThread {
 public:
  // Syncs at once if the system refuses the thread. REQUIRES: not busy().
  void Begin(std::shared_ptr<AppendFile> file);
  bool busy() const { return worker_.pending() > 0; }
  // Until it is not.
  void Wait() { worker_.WaitUntilIdle(); }
  // Of the last sync that ended.
  absl::Status status() const;

 private:
  mutable std::mutex mutex_;
  absl::Status status_;
  SerialWorker worker_{std::chrono::minutes(1)};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_APPEND_FILE_H_
