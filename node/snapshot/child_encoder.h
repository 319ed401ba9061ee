// A forked child that encodes a part of one snapshot: modules' values, or all that is left of it.
//
// The child works on its copy-on-write image and sends the bytes through a pipe. A thread
// reads the pipe into a queue of kQueuedBytesMax plus one piece; the child blocks when it is full.
//
// Engine thread only. The destructor kills a child that still runs.
#ifndef SLOTMESH_NODE_SNAPSHOT_CHILD_ENCODER_H_
#define SLOTMESH_NODE_SNAPSHOT_CHILD_ENCODER_H_

#include <sys/types.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "node/snapshot/buffer_account.h"

namespace slotmesh::node {

// The changed pages that the process shares with no other. 0 if the system does not report them.
uint64_t PrivateDirtyBytes(pid_t process);

// Output of the child, in the encoding of the snapshot's consumer.
struct EncodedPiece {
  enum class Kind : uint32_t {
    kOpen,     // Ends within a value. The next piece continues that value.
    kClosed,   // Ends between values.
    kTrailer,  // Belongs behind all keys of the snapshot.
  };

  Kind kind = Kind::kClosed;
  uint32_t keys = 0;  // For progress reports.
  std::string bytes;
};

class ChildEncoder {
 public:
  using Send =
      absl::FunctionRef<void(EncodedPiece::Kind kind, uint32_t keys, std::string_view bytes)>;

  // Runs `encode` in a child made by `fork`. The reading thread calls `on_ready` when ready()
  // becomes true. Null if the system refuses the pipe or the fork.
  static std::unique_ptr<ChildEncoder> Start(absl::FunctionRef<pid_t()> fork,
                                             absl::FunctionRef<void(Send)> encode,
                                             std::function<void()> on_ready,
                                             const BufferAccount& buffers);
  ~ChildEncoder();
  ChildEncoder(const ChildEncoder&) = delete;
  ChildEncoder& operator=(const ChildEncoder&) = delete;

  // Kills the child, and ends the calls of `on_ready`. Any thread may then run the destructor,
  // which waits until the system has freed the child's memory.
  void Stop();

  // True if a piece is queued or the child has ended.
  bool ready() const;
  // The next piece, or nothing after the last one. REQUIRES: ready().
  std::optional<EncodedPiece> Take();
  // How the child ended. REQUIRES: Take gave nothing.
  const absl::Status& status() const { return *status_; }
  // The most memory that the child has had to itself, mainly pages that the parent has changed.
  uint64_t cow_bytes() const { return cow_bytes_; }
  // The time since the last measurement of cow_bytes(), or since the fork.
  std::chrono::seconds cow_age() const;

 private:
  static constexpr size_t kQueuedBytesMax = 4 << 20;

  ChildEncoder(pid_t child, int pipe, std::function<void()> on_ready, const BufferAccount& buffers);
  void Run();
  // True if the child sent its end mark.
  bool ReadPieces();
  void MeasureCow();

  const pid_t child_;
  const int pipe_;
  const std::function<void()> on_ready_;
  std::atomic<uint64_t> cow_bytes_ = 0;
  std::atomic<std::chrono::steady_clock::time_point> measured_at_;
  std::chrono::steady_clock::time_point next_measure_;  // Of the reading thread.

  mutable std::mutex mutex_;  // Guards the members below.
  std::condition_variable room_;
  BufferCharge queued_;
  std::deque<EncodedPiece> queue_;
  bool stopping_ = false;
  std::optional<absl::Status> status_;

  std::thread thread_;  // Last, because it uses the other members.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SNAPSHOT_CHILD_ENCODER_H_
