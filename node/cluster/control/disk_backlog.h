// The writes of a DiskQueue that the disk still lacks, and which of them is next.
//
// They run in order. A failed write holds up the later ones of its own content only, so that a
// library which does not fit stops no failover. Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_DISK_BACKLOG_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_DISK_BACKLOG_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "absl/status/status.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/disk_queue.h"

namespace slotmesh::node {

class DiskBacklog {
 public:
  // For each content. This is twice the limit of all libraries. Beyond it, the backlog is broken.
  static constexpr size_t kBytesMax = size_t{256} << 20;

  void Add(std::vector<DiskWrite> writes);
  // Null if no write may run. The write stays valid until its Finish.
  const DiskWrite* Next() const;
  // Returns true if the node should get written() now.
  bool Finish(const DiskWrite& write, const absl::Status& status);
  // Lets the failed writes run again.
  void Retry();

  Written written() const;
  absl::Status error() const { return lanes_[0].error.ok() ? lanes_[1].error : lanes_[0].error; }
  // Some writes will never run.
  bool broken() const { return lanes_[0].broken || lanes_[1].broken; }

 private:
  struct Item {
    uint64_t position = 0;  // The number of earlier writes.
    DiskWrite write;
  };
  struct Lane {
    std::deque<Item> items;
    size_t bytes = 0;
    absl::Status error;
    bool awaits_retry = false;
    bool broken = false;  // `items` then never changes, and is not empty.
  };

  Lane& LaneOf(const DiskWrite& write) { return lanes_[static_cast<size_t>(write.content)]; }

  std::array<Lane, 2> lanes_;  // By DiskContent.
  uint64_t end_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_DISK_BACKLOG_H_
