#include "node/snapshot/child_encoder.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <utility>

#include "absl/strings/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

struct Header {
  EncodedPiece::Kind kind = EncodedPiece::Kind::kClosed;
  uint32_t keys = 0;
  uint64_t size = 0;
  uint64_t cow_bytes = 0;  // In the last header, because the parent cannot measure an ended child.
};
// The size of the last header. An exit code would not do, because a module may call exit(0).
constexpr uint64_t kEndMark = UINT64_MAX;
constexpr std::chrono::seconds kCowInterval(1);

// Calls read or write until all bytes are transferred. False at an error or the end of the pipe.
template <typename Byte>
bool Transfer(auto call, int pipe, Byte* bytes, size_t size) {
  while (size > 0) {
    const ssize_t done = call(pipe, bytes, size);
    if (done < 0 && errno == EINTR) continue;
    if (done <= 0) return false;
    bytes += done;
    size -= static_cast<size_t>(done);
  }
  return true;
}

bool HoldsLock(const std::filesystem::path& fdinfo) {
  std::ifstream lines(fdinfo);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("lock:")) return true;
  }
  return false;
}

// The child's copies would keep closed connections open, and would keep a restarted node from its
// ports and files. Other descriptors stay open for the log and for modules.
void CloseSocketsAndLocks() {
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fdinfo", ignored)) {
    int descriptor = 0;
    if (!absl::SimpleAtoi(entry.path().filename().native(), &descriptor)) continue;
    struct stat about;
    if (descriptor <= STDERR_FILENO || fstat(descriptor, &about) != 0) continue;
    if (S_ISSOCK(about.st_mode) || HoldsLock(entry.path())) close(descriptor);
  }
}

[[noreturn]] void RunChild(pid_t parent, bool of_main_thread, int pipe,
                           absl::FunctionRef<void(ChildEncoder::Send)> encode) {
  // The signal comes when the forking thread ends, which may be a module's. Without the signal, the
  // child of a dead parent ends at its next write.
  if (of_main_thread) prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
  prctl(PR_SET_NAME, "slotmesh-child");
  CloseSocketsAndLocks();
  const auto send = [pipe](const Header& header, std::string_view bytes) {
    if (!Transfer(write, pipe, reinterpret_cast<const char*>(&header), sizeof(header)) ||
        !Transfer(write, pipe, bytes.data(), bytes.size())) {
      _exit(1);
    }
  };
  encode([&](EncodedPiece::Kind kind, uint32_t keys, std::string_view bytes) {
    send({kind, keys, bytes.size()}, bytes);
  });
  send({.size = kEndMark, .cow_bytes = PrivateDirtyBytes(getpid())}, {});
  _exit(0);
}

}  // namespace

uint64_t PrivateDirtyBytes(pid_t process) {
  std::ifstream words(StrCat("/proc/", process, "/smaps_rollup"));
  uint64_t kibibytes = 0;
  for (std::string word; words >> word;) {
    if (word == "Private_Dirty:") words >> kibibytes;
  }
  return kibibytes << 10;
}

std::unique_ptr<ChildEncoder> ChildEncoder::Start(absl::FunctionRef<pid_t()> fork,
                                                  absl::FunctionRef<void(Send)> encode,
                                                  std::function<void()> on_ready,
                                                  const BufferAccount& buffers) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return nullptr;
  // With the default size, the child would wait for the reading thread within each piece.
  constexpr int kPipeBytes = 1 << 20;
  fcntl(ends[0], F_SETPIPE_SZ, kPipeBytes);
  const pid_t parent = getpid();
  const bool of_main_thread = gettid() == parent;
  const pid_t child = fork();
  if (child <= 0) close(ends[0]);
  if (child == 0) RunChild(parent, of_main_thread, ends[1], encode);
  close(ends[1]);
  if (child < 0) return nullptr;
  return std::unique_ptr<ChildEncoder>(
      new ChildEncoder(child, ends[0], std::move(on_ready), buffers));
}

ChildEncoder::ChildEncoder(pid_t child, int pipe, std::function<void()> on_ready,
                           const BufferAccount& buffers)
    : child_(child),
      pipe_(pipe),
      on_ready_(std::move(on_ready)),
      measured_at_(std::chrono::steady_clock::now()),
      queued_(buffers),
      thread_([this] { Run(); }) {}

void ChildEncoder::Stop() {
  const std::lock_guard lock(mutex_);
  stopping_ = true;
  if (!status_) kill(child_, SIGKILL);
  room_.notify_one();
}

ChildEncoder::~ChildEncoder() {
  Stop();
  thread_.join();
  waitpid(child_, nullptr, WNOHANG);
  close(pipe_);
}

bool ChildEncoder::ready() const {
  const std::lock_guard lock(mutex_);
  return !queue_.empty() || status_.has_value();
}

std::optional<EncodedPiece> ChildEncoder::Take() {
  const std::lock_guard lock(mutex_);
  if (queue_.empty()) return std::nullopt;
  EncodedPiece piece = std::move(queue_.front());
  queue_.pop_front();
  queued_.Release(MemoryOfString(piece.bytes.size()));
  room_.notify_one();
  return piece;
}

// The kernel walks all page tables for this, so a large child is measured less often.
void ChildEncoder::MeasureCow() {
  using Clock = std::chrono::steady_clock;
  constexpr int kPausePerMeasure = 100;
  const Clock::time_point begin = Clock::now();
  if (begin < next_measure_) return;
  cow_bytes_ = std::max(cow_bytes(), PrivateDirtyBytes(child_));
  measured_at_ = begin;
  next_measure_ =
      begin + std::max<Clock::duration>(kCowInterval, kPausePerMeasure * (Clock::now() - begin));
}

std::chrono::seconds ChildEncoder::cow_age() const {
  return std::chrono::duration_cast<std::chrono::seconds>(std::chrono::steady_clock::now() -
                                                          measured_at_.load());
}

bool ChildEncoder::ReadPieces() {
  next_measure_ = std::chrono::steady_clock::now() + kCowInterval;
  Header header;
  while (Transfer(read, pipe_, reinterpret_cast<char*>(&header), sizeof(header))) {
    cow_bytes_ = std::max(cow_bytes(), header.cow_bytes);
    if (header.size == kEndMark) return true;
    MeasureCow();
    queued_.Add(MemoryOfString(header.size));
    EncodedPiece piece{header.kind, header.keys, std::string(header.size, '\0')};
    if (!Transfer(read, pipe_, piece.bytes.data(), piece.bytes.size())) return false;
    std::unique_lock lock(mutex_);
    const auto has_room = [this] {
      return stopping_ || queue_.empty() || queued_.bytes() < kQueuedBytesMax;
    };
    while (!room_.wait_until(lock, next_measure_, has_room)) {
      lock.unlock();
      MeasureCow();
      lock.lock();
    }
    if (stopping_) return false;
    const bool was_empty = queue_.empty();
    queue_.push_back(std::move(piece));
    if (was_empty) on_ready_();
  }
  return false;
}

void ChildEncoder::Run() {
  const bool whole = ReadPieces();
  // WNOWAIT keeps the process id reserved while the destructor may still signal it.
  siginfo_t end = {};
  while (waitid(P_PID, static_cast<id_t>(child_), &end, WEXITED | WNOWAIT) != 0 && errno == EINTR)
    continue;
  const std::lock_guard lock(mutex_);
  const char* how = end.si_code == CLD_EXITED ? "exited with code " : "was ended by signal ";
  status_ = whole ? absl::OkStatus()
                  : absl::AbortedError(StrCat("the snapshot's child process ", how, end.si_status));
  if (!stopping_) on_ready_();
}

}  // namespace slotmesh::node
