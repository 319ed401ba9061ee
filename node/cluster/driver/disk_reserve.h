// Disk space that a member sets aside, so that its ledger can still decide when the disk is full.
//
// The file has no name, and vanishes with the process. If it cannot be created, there is no
// reserve. Thread-compatible; every call may block.
#ifndef SLOTMESH_NODE_CLUSTER_DRIVER_DISK_RESERVE_H_
#define SLOTMESH_NODE_CLUSTER_DRIVER_DISK_RESERVE_H_

#include <cstdint>
#include <optional>
#include <string>

namespace slotmesh::node {

struct DiskSpace {
  uint64_t free_bytes = 0;
  uint64_t total_bytes = 0;
};

class DiskReserve {
 public:
  static constexpr uint64_t kBytes = 1 << 20;

  // REQUIRES: no other process uses `folder`.
  explicit DiskReserve(const std::string& folder);
  ~DiskReserve();
  DiskReserve(const DiskReserve&) = delete;
  DiskReserve& operator=(const DiskReserve&) = delete;

  // Takes as much of kBytes as is free, and returns the space that it found.
  std::optional<DiskSpace> Refill();
  // Frees little more than `bytes`, because other files would take the rest. Returns false if less
  // than `kept_bytes` would remain.
  bool Release(uint64_t bytes, uint64_t kept_bytes);
  // Writes and syncs one byte, so that the caller can time the disk. Any thread.
  void Probe() const;

 private:
  const std::string folder_;
  int descriptor_ = -1;
  uint64_t bytes_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_DRIVER_DISK_RESERVE_H_
