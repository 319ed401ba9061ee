#include "admin/import/read_limits.h"

#include <algorithm>

namespace slotmesh::admin {

absl::Time ReadRate::Charge(absl::Time now, size_t bytes) {
  const uint64_t rate = bytes_per_second_;
  if (rate == 0) return now;
  absl::MutexLock lock(&mutex_);
  paid_until_ = std::max(paid_until_, now - kCredit) +
                absl::Seconds(static_cast<double>(bytes) / static_cast<double>(rate));
  return paid_until_;
}

absl::Duration ReadRate::NextPause(absl::Time now, absl::Time until) const {
  if (bytes_per_second_ == 0) return absl::ZeroDuration();
  return std::clamp(until - now, absl::ZeroDuration(), absl::Milliseconds(100));
}

size_t ReadRate::batch_bytes() const {
  // A batch is read at full speed, so a low limit needs small batches to stay even.
  constexpr uint64_t kBatchesPerSecond = 4;
  const uint64_t rate = bytes_per_second_;
  return rate == 0 ? kBatchBytesMax : std::min<uint64_t>(kBatchBytesMax, rate / kBatchesPerSecond);
}

void ReadBatchSize::OnRead(size_t bytes, size_t wanted_bytes) {
  // The gap between the two thresholds keeps the size from alternating.
  if (bytes > wanted_bytes) keys_ = std::max<size_t>(1, keys_ / 2);
  if (bytes < wanted_bytes / 4) keys_ = std::min(kKeysMax, keys_ * 2);
}

}  // namespace slotmesh::admin
