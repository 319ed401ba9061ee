#include "node/replication/spill_queue.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <climits>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <string_view>
#include <utility>
#include <vector>

#include "node/persist/local_file.h"
#include "node/threads/lazy_thread.h"
#include "node/threads/pause.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

// The state that the engine shares with the thread.
class SpillQueue::Store {
 public:
  explicit Store(const Environment& environment)
      : buffers_(environment.snapshots.buffers()),
        log_(environment.log),
        on_ready_(environment.on_ready),
        folder_(environment.folder) {}

  uint64_t tail_bytes() const { return tail_bytes_; }

  void Push(Piece piece) {
    const std::lock_guard lock(mutex_);
    tail_bytes_ += piece.bytes.size();
    tail_.push_back(std::move(piece));
  }

  void Spill() {
    const std::lock_guard lock(mutex_);
    if (cannot_write_ || !thread_.StartOnce()) return;
    to_write_ = tail_.size();
    work_.notify_one();
  }

  absl::Status status() {
    const std::lock_guard lock(mutex_);
    return status_;
  }

  Piece Pop() {
    const std::lock_guard lock(mutex_);
    if (!status_.ok()) return {};
    if (!head_.empty()) {
      Piece piece = std::move(head_.front());
      head_.pop_front();
      head_bytes_ -= piece.bytes.size();
      work_.notify_one();
      return piece;
    }
    if (read_ < written_) {
      awaited_ = reads_ = true;
      work_.notify_one();
      return {};
    }
    // A piece that is being written is still in memory, so the replica need not wait for the disk.
    if (writing_ > 0) --writing_;
    return tail_.empty() ? Piece() : PopTail();
  }

  // After this, the thread uses nothing of the environment.
  void Stop() {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
    tail_.clear();
    work_.notify_one();
  }

 private:
  using Lock = std::unique_lock<std::mutex>;
  struct ReadBytes {
    explicit ReadBytes(const BufferAccount& buffers) : memory(buffers, kReadBytes + 1) {}
    BufferCharge memory;
    std::string bytes;
  };
  static constexpr uint64_t kReadBytes = (256 << 10) - 1;  // A string takes one byte more.
  static constexpr uint64_t kDiscardedAtOnce = 16 << 20;
  static constexpr std::chrono::milliseconds kRoomCheckInterval{20};

  bool WantsRead() const { return reads_ && read_ < written_ && head_bytes_ < kHeadBytesMax; }

  Piece PopTail() {
    Piece piece = std::move(tail_.front());
    tail_.pop_front();
    tail_bytes_ -= piece.bytes.size();
    if (to_write_ > 0) --to_write_;
    return piece;
  }

  void Run() {
    Lock lock(mutex_);
    while (!stopped_ && status_.ok()) {
      if (WantsRead()) {
        ReadOne(lock);
      } else if (to_write_ == 0) {
        work_.wait_for(lock, kRoomCheckInterval);
      }
      CheckRoom(lock);
      // Reads and writes take turns with equal bytes, so that neither starves the other.
      if (!stopped_ && to_write_ > 0) WriteSome(lock);
      if (!stopped_ && (std::exchange(awaited_, false) || !status_.ok())) on_ready_();
    }
    lock.unlock();
    // A forked child may have the file open too, so closing it would free no space.
    if (file_ != nullptr) file_->DiscardBefore(file_->size());
    file_.reset();
  }

  // A full disk would make the node refuse writes, which is worse than another full sync.
  void CheckRoom(Lock& lock) {
    if (file_ == nullptr) return;
    lock.unlock();
    room_ = file_->Room();
    lock.lock();
    if (room_ >= (written_ - read_) / 2) return;
    status_ = absl::ResourceExhaustedError(
        StrCat("the disk of ", folder_, " needs the space of its spilled data"));
  }

  absl::Status Append(absl::Span<const std::string_view> pieces) {
    if (file_ == nullptr) {
      ASSIGN_OR_RETURN(std::shared_ptr<LocalFile> created, LocalFile::Create(folder_));
      file_ = std::move(created);
    }
    if (room_ < 2 * (written_ - read_)) {
      return absl::ResourceExhaustedError(StrCat("the disk of ", folder_, " has too little room"));
    }
    return file_->AppendAll(pieces);
  }

  // The kernel takes one long write at far less cost than many of a backlog's small blocks.
  void WriteSome(Lock& lock) {
    std::vector<Piece> pieces;
    std::vector<std::string_view> parts;
    const size_t most = std::min<size_t>(to_write_, IOV_MAX);
    for (uint64_t bytes = 0; bytes < kReadBytes && pieces.size() < most;
         bytes += parts.back().size())
      parts.push_back(pieces.emplace_back(tail_[pieces.size()]).bytes);
    writing_ = pieces.size();
    lock.unlock();
    const absl::Status status = Append(parts);
    LetTheEngineRun();
    lock.lock();
    const size_t popped = pieces.size() - std::exchange(writing_, 0);
    // This thread may be the last owner of the popped pieces. The memory gauge does not see what it
    // frees, and would count that against maxmemory.
    BufferCharge freed(buffers_);
    for (size_t i = 0; i < popped; ++i) freed.Add(parts[i].size());
    pieces.clear();
    if (stopped_) return;
    if (!status.ok()) {
      cannot_write_ = true;
      to_write_ = 0;
      return log_.Warning(
          StrCat("The data for a slow replica stays in memory: ", status.message()));
    }
    for (size_t i = 0; i < parts.size(); ++i) {
      written_ += parts[i].size();
      if (i < popped) {
        read_ = written_;
      } else {
        buffers_.CountSpilled(PopTail().bytes.size());
      }
    }
  }

  // Only this thread changes `read_` and `written_`, so it may read them without the lock.
  void ReadOne(Lock& lock) {
    lock.unlock();
    const auto owner = std::make_shared<ReadBytes>(buffers_);
    absl::StatusOr<std::string> bytes = file_->Read(read_, std::min(kReadBytes, written_ - read_));
    if (read_ % kDiscardedAtOnce < kReadBytes) file_->DiscardBefore(read_);
    lock.lock();
    status_ = bytes.status();
    if (!bytes.ok()) return;
    owner->bytes = *std::move(bytes);
    read_ += owner->bytes.size();
    head_bytes_ += owner->bytes.size();
    head_.push_back({owner, owner->bytes});
  }

  const BufferAccount buffers_;
  Log& log_;
  const std::function<void()> on_ready_;
  const std::string folder_;
  // Only the thread uses these two.
  std::shared_ptr<LocalFile> file_;
  uint64_t room_ = UINT64_MAX;

  std::mutex mutex_;  // Guards the members below.
  std::condition_variable work_;
  std::deque<Piece> head_;
  uint64_t head_bytes_ = 0;
  uint64_t read_ = 0;  // The file's part of the content is from here up to `written_`.
  uint64_t written_ = 0;
  std::deque<Piece> tail_;
  std::atomic<uint64_t> tail_bytes_ = 0;
  size_t to_write_ = 0;  // So many pieces at the front of the tail.
  size_t writing_ = 0;   // So many of them are on their way into the file.
  bool reads_ = false;   // Pop has reached the file, so the thread reads ahead.
  bool awaited_ = false;
  bool cannot_write_ = false;
  bool stopped_ = false;
  absl::Status status_;
  LazyThread thread_{[this] { Run(); }};  // Last, because it uses the other members.
};

SpillQueue::SpillQueue(const Environment& environment)
    : snapshots_(environment.snapshots), store_(std::make_shared<Store>(environment)) {}

SpillQueue::~SpillQueue() {
  store_->Stop();
  if (has_spilled_) snapshots_.host().discard(std::move(store_));
}

void SpillQueue::Push(Piece piece) {
  size_ += piece.bytes.size();
  if (!piece.bytes.empty()) store_->Push(std::move(piece));
}

void SpillQueue::Spill() {
  has_spilled_ = true;
  store_->Spill();
}

SpillQueue::Piece SpillQueue::Pop() {
  Piece piece = store_->Pop();
  size_ -= piece.bytes.size();
  return piece;
}

absl::Status SpillQueue::status() const { return store_->status(); }

uint64_t SpillQueue::tail_bytes() const { return store_->tail_bytes(); }

}  // namespace slotmesh::node
