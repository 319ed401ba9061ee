#include "node/cluster/driver/disk_reserve.h"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>

namespace slotmesh::node {

DiskReserve::DiskReserve(const std::string& folder) : folder_(folder) {
  const std::string path = folder + "/reserve";
  descriptor_ = open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, S_IRUSR | S_IWUSR);
  unlink(path.c_str());
}

DiskReserve::~DiskReserve() {
  if (descriptor_ >= 0) close(descriptor_);
}

std::optional<DiskSpace> DiskReserve::Refill() {
  struct statvfs disk {};
  if (statvfs(folder_.c_str(), &disk) != 0 || disk.f_blocks == 0) return std::nullopt;
  const DiskSpace space{disk.f_bavail * disk.f_frsize, disk.f_blocks * disk.f_frsize};
  const uint64_t wanted = std::min(kBytes, bytes_ + space.free_bytes);
  if (wanted > bytes_ && posix_fallocate(descriptor_, 0, static_cast<off_t>(wanted)) == 0)
    bytes_ = wanted;
  return space;
}

bool DiskReserve::Release(uint64_t bytes, uint64_t kept_bytes) {
  constexpr uint64_t kBlockBytes = 4096;
  const uint64_t freed = (bytes / kBlockBytes + 1) * kBlockBytes;
  if (bytes_ < freed + kept_bytes) return false;
  bytes_ -= freed;
  return ftruncate(descriptor_, static_cast<off_t>(bytes_)) == 0;
}

void DiskReserve::Probe() const {
  if (pwrite(descriptor_, "", 1, 0) == 1) fsync(descriptor_);
}

}  // namespace slotmesh::node
