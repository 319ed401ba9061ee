// A queue of bytes for a replica, which can move its content from memory to a temporary file.
//
// The content is in three parts: the head that has been read back, the file, and the tail. A thread
// does all work on the file, and exists only after the first Spill(), so no method waits for the
// disk. The methods are for the engine thread. The queue's own memory is about kHeadBytesMax.
#ifndef SLOTMESH_NODE_REPLICATION_SPILL_QUEUE_H_
#define SLOTMESH_NODE_REPLICATION_SPILL_QUEUE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "node/replication/backlog.h"
#include "node/snapshot/snapshots.h"
#include "slots/base/log.h"

namespace slotmesh::node {

class SpillQueue {
 public:
  using Piece = Backlog::Piece;
  static constexpr uint64_t kHeadBytesMax = 4 << 20;

  struct Environment {
    const Snapshots& snapshots;  // Accounts for the memory, and closes the file in the background.
    Log& log;
    std::function<void()> on_ready;  // The thread calls it when Pop or status() has news.
    std::string folder;
  };

  explicit SpillQueue(const Environment& environment);
  ~SpillQueue();
  SpillQueue(const SpillQueue&) = delete;
  SpillQueue& operator=(const SpillQueue&) = delete;

  void Push(Piece piece);
  // Starts to write the present tail to the file, and releases its pieces as they are written. If
  // the file would exceed a third of the disk's room, or a write fails, the queue logs that and
  // keeps all further pieces in memory.
  void Spill();
  // Returns an empty piece if nothing is ready, or if the queue has failed.
  Piece Pop();
  // An error if the content is lost, because the file was unreadable or others needed its space.
  absl::Status status() const;

  uint64_t size() const { return size_; }
  // The bytes of the pushed pieces that the queue still holds.
  uint64_t tail_bytes() const;

 private:
  class Store;

  const Snapshots& snapshots_;
  std::shared_ptr<Store> store_;
  uint64_t size_ = 0;
  bool has_spilled_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_REPLICATION_SPILL_QUEUE_H_
