// The limits on reading a source: bytes per second, and keys in one batch. Pure.
#ifndef SLOTMESH_ADMIN_IMPORT_READ_LIMITS_H_
#define SLOTMESH_ADMIN_IMPORT_READ_LIMITS_H_

#include <atomic>
#include <cstddef>
#include <cstdint>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"

namespace slotmesh::admin {

// Limits the bytes per second of all readers of a source together. A reader pauses after each read,
// because it cannot know the size of a batch before. Thread-safe.
class ReadRate {
 public:
  static constexpr size_t kBatchBytesMax = 8 << 20;
  // Unused time counts for this long, so that the work between two reads does not lower the rate.
  static constexpr absl::Duration kCredit = absl::Milliseconds(250);

  // 0 means no limit.
  explicit ReadRate(uint64_t bytes_per_second) : bytes_per_second_(bytes_per_second) {}

  // Returns the time until which the reader of these bytes must pause.
  absl::Time Charge(absl::Time now, size_t bytes);
  // The next part of that pause, short enough to keep the reader responsive. Zero when it is over.
  absl::Duration NextPause(absl::Time now, absl::Time until) const;
  // Removes the limit, and ends all pauses.
  void Lift() { bytes_per_second_ = 0; }
  // The size that one batch should have.
  size_t batch_bytes() const;

 private:
  std::atomic<uint64_t> bytes_per_second_;
  absl::Mutex mutex_;
  // The time at which the limit would have allowed all bytes so far.
  absl::Time paid_until_ ABSL_GUARDED_BY(mutex_) = absl::InfinitePast();
};

// Chooses the number of keys in a batch from the sizes of earlier ones. Thread-compatible.
class ReadBatchSize {
 public:
  static constexpr size_t kKeysMax = 1000;

  size_t keys() const { return keys_; }
  void OnRead(size_t bytes, size_t wanted_bytes);

 private:
  size_t keys_ = 64;  // It starts low, because the sizes of the values are not known yet.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_READ_LIMITS_H_
