#include "node/snapshot/child_encoder.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <utility>

#include "slots/strings.h"

namespace slotmesh::node {
namespace {

struct Header {
  EncodedPiece::Kind kind = EncodedPiece::Kind::kClosed;
  uint32_t keys = 0;
  uint64_t size = 0;
};
// The size of the last header. An exit code would not do, because a module may call exit(0).
constexpr uint64_t kEndMark = UINT64_MAX;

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
    const int descriptor = std::atoi(entry.path().filename().c_str());
    struct stat about;
    if (descriptor <= STDERR_FILENO || fstat(descriptor, &about) != 0) continue;
    if (S_ISSOCK(about.st_mode) || HoldsLock(entry.path())) close(descriptor);
  }
}

[[noreturn]] void RunChild(pid_t parent, int pipe,
                           absl::FunctionRef<void(ChildEncoder::Send)> encode) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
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
  send({.size = kEndMark}, {});
  _exit(0);
}

}  // namespace

std::unique_ptr<ChildEncoder> ChildEncoder::Start(absl::FunctionRef<pid_t()> fork,
                                                  absl::FunctionRef<void(Send)> encode,
                                                  std::function<void()> on_ready) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return nullptr;
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child <= 0) close(ends[0]);
  if (child == 0) RunChild(parent, ends[1], encode);
  close(ends[1]);
  if (child < 0) return nullptr;
  return std::unique_ptr<ChildEncoder>(new ChildEncoder(child, ends[0], std::move(on_ready)));
}

ChildEncoder::ChildEncoder(pid_t child, int pipe, std::function<void()> on_ready)
    : child_(child), pipe_(pipe), on_ready_(std::move(on_ready)), thread_([this] { Run(); }) {}

ChildEncoder::~ChildEncoder() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    if (!status_) kill(child_, SIGKILL);
  }
  room_.notify_one();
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
  queued_bytes_ -= piece.bytes.size();
  room_.notify_one();
  return piece;
}

bool ChildEncoder::ReadPieces() {
  Header header;
  while (Transfer(read, pipe_, reinterpret_cast<char*>(&header), sizeof(header))) {
    if (header.size == kEndMark) return true;
    EncodedPiece piece{header.kind, header.keys, std::string(header.size, '\0')};
    if (!Transfer(read, pipe_, piece.bytes.data(), piece.bytes.size())) return false;
    std::unique_lock lock(mutex_);
    room_.wait(lock, [this] { return stopping_ || queued_bytes_ < kQueuedBytesMax; });
    if (stopping_) return false;
    const bool was_empty = queue_.empty();
    queued_bytes_ += piece.bytes.size();
    queue_.push_back(std::move(piece));
    lock.unlock();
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
  {
    const std::lock_guard lock(mutex_);
    const char* how = end.si_code == CLD_EXITED ? "exited with code " : "was ended by signal ";
    status_ = whole ? absl::OkStatus()
                    : absl::AbortedError(StrCat("the child process that saves modules' values ",
                                                how, end.si_status));
    if (stopping_) return;
  }
  on_ready_();
}

}  // namespace slotmesh::node
