#include "node/persist/rdb_output_thread.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "node/codec/crc64.h"
#include "node/codec/rdb_format.h"
#include "node/threads/pause.h"

namespace slotmesh::node {
namespace {

// About 400 µs of work.
constexpr size_t kBytesBetweenPauses = 64 << 10;

}  // namespace

RdbOutputThread::RdbOutputThread(std::unique_ptr<OutputFile> file, Options options,
                                 std::function<void()> on_idle, const BufferAccount& buffers)
    : options_(options),
      on_idle_(std::move(on_idle)),
      file_(std::move(file)),
      packer_memory_(buffers),
      key_delay_micros_(options.key_delay_micros),
      pending_(buffers),
      thread_([this] { Run(); }) {}

RdbOutputThread::~RdbOutputThread() {
  GiveUp();
  Join();
}

void RdbOutputThread::GiveUp() {
  const std::lock_guard lock(mutex_);
  give_up_ = true;
  if (file_ != nullptr) file_->Abandon();
  changed_.notify_one();
}

void RdbOutputThread::ReportIdle() {
  const std::lock_guard lock(mutex_);
  if (!give_up_) on_idle_();
}

void RdbOutputThread::Append(RdbChunk chunk) {
  {
    const std::lock_guard lock(mutex_);
    if (!WantsMore()) SetSurplus(surplus_bytes_ + chunk.weight());
    pending_.Add(chunk.weight());
    chunks_.push_back(std::move(chunk));
  }
  changed_.notify_one();
}

void RdbOutputThread::WaitForRoom() {
  std::unique_lock lock(mutex_);
  room_.wait(lock, [this] { return WantsMore() || ended(); });
}

void RdbOutputThread::SetSurplus(uint64_t bytes) {
  const bool was_hurried = surplus_bytes_.exchange(bytes) >= kSurplusToHurry;
  const bool hurried = bytes >= kSurplusToHurry;
  if (hurried != was_hurried && file_ != nullptr) file_->SetHurried(hurried);
}

void RdbOutputThread::Finish() {
  {
    const std::lock_guard lock(mutex_);
    finish_ = true;
  }
  changed_.notify_one();
}

void RdbOutputThread::Join() {
  if (thread_.joinable()) thread_.join();
}

void RdbOutputThread::Run() {
  size_t bytes_since_pause = 0;
  while (true) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return !chunks_.empty() || finish_ || give_up_; });
    if (give_up_) status_ = absl::CancelledError("given up");
    if (give_up_ || chunks_.empty()) break;
    std::optional<RdbChunk> chunk = std::move(chunks_.front());
    chunks_.pop_front();
    const bool idle = chunks_.empty();
    lock.unlock();
    status_ = WriteChunk(*chunk);
    if (!status_.ok()) break;
    Linger(*chunk);
    const size_t weight = chunk->weight();
    chunk.reset();
    TakenCareOf(weight);
    if (idle) ReportIdle();
    bytes_since_pause += weight;
    if (bytes_since_pause < kBytesBetweenPauses) continue;
    bytes_since_pause = 0;
    LetTheEngineRun();
  }
  if (status_.ok()) status_ = WriteEnd();
  std::unique_lock lock(mutex_);
  file_->Abandon();  // GiveUp cannot reach the file from here on.
  std::unique_ptr<OutputFile> file = std::move(file_);
  lock.unlock();
  file.reset();
  lock.lock();
  ended_.store(true, std::memory_order_release);
  lock.unlock();
  room_.notify_one();
  ReportIdle();
}

void RdbOutputThread::TakenCareOf(size_t weight) {
  {
    const std::lock_guard lock(mutex_);
    pending_.Release(weight);
    SetSurplus(std::min(surplus_bytes(), std::max(pending_.bytes(), kPendingMax) - kPendingMax));
  }
  room_.notify_one();
}

absl::Status RdbOutputThread::WriteChunk(const RdbChunk& chunk) {
  const bool packs =
      options_.compress && !chunk.strings.empty() && surplus_bytes_ < kSurplusToStayPlain;
  // The packer keeps its output buffer, which grows by doubling. LZF needs a buffer too.
  if (packs) packer_memory_.Set(std::max<uint64_t>(packer_memory_.bytes(), 3 * chunk.weight()));
  const std::string_view bytes = packs ? packer_.Pack(chunk) : chunk.bytes;
  if (options_.checksum) checksum_ = Crc64(checksum_, bytes);
  bytes_written_.fetch_add(bytes.size(), std::memory_order_relaxed);
  return file_->Write(bytes);
}

void RdbOutputThread::set_key_delay(int64_t micros) {
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(key_delay_micros_, micros) == micros) return;
  }
  changed_.notify_one();
}

void RdbOutputThread::Linger(const RdbChunk& chunk) {
  std::unique_lock lock(mutex_);
  for (int64_t delay = -1; delay != key_delay_micros_ && !give_up_;) {
    delay = key_delay_micros_;
    if (delay <= 0) return;
    changed_.wait_for(lock, std::chrono::microseconds(chunk.keys * delay),
                      [&] { return give_up_ || key_delay_micros_ != delay; });
  }
}

absl::Status RdbOutputThread::WriteEnd() {
  std::string footer;
  for (int i = 0; options_.rdb && i < kRdbChecksumBytes; ++i)
    footer.push_back(static_cast<char>(checksum_ >> (8 * i)));
  absl::Status status = file_->Write(footer);
  if (status.ok()) status = file_->Commit();
  return status;
}

}  // namespace slotmesh::node
