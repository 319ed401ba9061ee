// Turns the control plane's file operations into values, which another thread performs in order.
//
// The disk thus passes through the same states as with direct calls, only later. Until Start(),
// each operation runs at once. After it, each one succeeds and nothing can be read.
// Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_DISK_QUEUE_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_DISK_QUEUE_H_

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "node/cluster/control/control_io.h"
#include "slots/ledger/log_disk.h"

namespace slotmesh::node {

enum class DiskContent : uint8_t {
  kLedger,  // The ledger and the node's record.
  kShared,  // Function libraries, the shared configuration and the secret.
};

struct DiskWrite {
  enum class Kind : uint8_t { kAppend, kRename, kRemove, kFsync, kSyncDir };

  // Blocks.
  absl::Status Run() const;
  bool is_sync() const { return kind == Kind::kFsync || kind == Kind::kSyncDir; }
  // False if the file's content is unknown after `error`, so that no later write may follow.
  bool MayRetry(const absl::Status& error) const;

  ledger::LogDisk* folder = nullptr;
  Kind kind = Kind::kSyncDir;
  std::string name = {};
  std::string argument = {};  // The appended bytes, or the new name.
  DiskContent content = DiskContent::kLedger;
};

// How far the disk is with the writes of DiskContent::kShared.
struct SharedWrites {
  bool durable = true;
  absl::Time last_progress = absl::InfinitePast();
};

class DiskQueue {
 public:
  DiskQueue() = default;
  DiskQueue(const DiskQueue&) = delete;
  DiskQueue& operator=(const DiskQueue&) = delete;

  // The result lives as long as the queue. `folder` must outlive the writes.
  ledger::LogDisk& Wrap(ledger::LogDisk& folder, DiskContent content);
  void Start() { started_ = true; }
  std::vector<DiskWrite> Take() { return std::exchange(writes_, {}); }
  // Returns true if shared().durable becomes true.
  bool OnWritten(absl::Time now, const Written& written);

  // A position is a number of writes since Start().
  uint64_t ledger_end() const { return ledger_end_; }
  uint64_t shared_end() const { return shared_end_; }
  bool LedgerReached(uint64_t position) const { return written_.ledger >= position; }
  bool SharedReached(uint64_t position) const { return written_.shared >= position; }
  SharedWrites shared() const { return {SharedReached(shared_end_), shared_progress_}; }

 private:
  class Folder;

  absl::Status Add(DiskWrite write);

  std::vector<std::unique_ptr<ledger::LogDisk>> folders_;
  std::vector<DiskWrite> writes_;
  bool started_ = false;
  uint64_t ledger_end_ = 0;
  uint64_t shared_end_ = 0;
  Written written_;
  absl::Time shared_progress_ = absl::InfinitePast();
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_DISK_QUEUE_H_
