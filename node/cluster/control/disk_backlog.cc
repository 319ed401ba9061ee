#include "node/cluster/control/disk_backlog.h"

#include <utility>

namespace slotmesh::node {

void DiskBacklog::Add(std::vector<DiskWrite> writes) {
  for (DiskWrite& write : writes) {
    const uint64_t position = end_++;
    Lane& lane = LaneOf(write);
    if (lane.broken) continue;
    lane.bytes += sizeof(Item) + write.argument.size();
    lane.items.push_back({position, std::move(write)});
    lane.broken = lane.bytes > kBytesMax;
    if (lane.broken) lane.error = absl::ResourceExhaustedError("too many writes wait for the disk");
  }
}

const DiskWrite* DiskBacklog::Next() const {
  const Item* next = nullptr;
  for (const Lane& lane : lanes_) {
    if (lane.items.empty() || lane.broken || lane.awaits_retry) continue;
    const Item& first = lane.items.front();
    if (next == nullptr || first.position < next->position) next = &first;
  }
  return next == nullptr ? nullptr : &next->write;
}

bool DiskBacklog::Finish(const DiskWrite& write, const absl::Status& status) {
  Lane& lane = LaneOf(write);
  if (lane.broken) return true;
  lane.error = status;
  if (!status.ok()) {
    lane.awaits_retry = true;
    lane.broken = !write.MayRetry(status);
    return true;
  }
  const bool was_sync = write.is_sync();
  lane.bytes -= sizeof(Item) + write.argument.size();
  lane.items.pop_front();
  return was_sync || lane.items.empty();
}

void DiskBacklog::Retry() {
  for (Lane& lane : lanes_) lane.awaits_retry = false;
}

Written DiskBacklog::written() const {
  const auto reached = [this](const Lane& lane) {
    return lane.items.empty() ? end_ : lane.items.front().position;
  };
  return {reached(lanes_[0]), reached(lanes_[1]), lanes_[0].error};
}

}  // namespace slotmesh::node
