#include "node/replication/copy_receiver.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>
#include <utility>

#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kMarkPrefix = "$EOF:";
constexpr size_t kMarkBytes = 40;
constexpr mode_t kFileMode = 0644;

absl::Status SystemError(std::string_view what, const std::string& path) {
  return absl::UnavailableError(StrCat("cannot ", what, " ", path, ": ", std::strerror(errno)));
}

}  // namespace

absl::StatusOr<CopyAnnouncement> ParseAnnouncement(std::string_view line) {
  if (line.starts_with(kMarkPrefix) && line.size() == kMarkPrefix.size() + kMarkBytes) {
    return CopyAnnouncement{.mark = std::string(line.substr(kMarkPrefix.size()))};
  }
  std::optional<int64_t> length;
  if (line.starts_with('$')) length = ParseInt64(line.substr(1));
  if (length.has_value() && *length > 0) {
    return CopyAnnouncement{.length = static_cast<uint64_t>(*length)};
  }
  return absl::InvalidArgumentError(
      StrCat("expected a file's length or mark, got '", line.substr(0, 128), "'"));
}

absl::StatusOr<std::unique_ptr<FileReceiver>> FileReceiver::Create(const std::string& path,
                                                                   CopyAnnouncement announced) {
  const int descriptor = open(path.c_str(), O_CREAT | O_TRUNC | O_WRONLY | O_CLOEXEC, kFileMode);
  if (descriptor < 0) return SystemError("create", path);
  return std::unique_ptr<FileReceiver>(new FileReceiver(path, descriptor, std::move(announced)));
}

FileReceiver::~FileReceiver() {
  if (file_ < 0) return;
  close(file_);
  unlink(path_.c_str());
}

absl::Status FileReceiver::Write(std::string_view bytes) {
  received_ += bytes.size();
  while (!bytes.empty()) {
    const ssize_t written = write(file_, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return SystemError("write", path_);
    bytes.remove_prefix(static_cast<size_t>(written));
  }
  return absl::OkStatus();
}

absl::StatusOr<size_t> FileReceiver::Take(std::string_view bytes) {
  const std::string& mark = announced_.mark;
  if (mark.empty()) bytes = bytes.substr(0, length() - received_);
  const absl::Status written = Write(bytes);
  if (!written.ok()) return written;
  if (mark.empty()) {
    complete_ = received_ == length();
    return bytes.size();
  }
  tail_ += bytes.substr(bytes.size() - std::min(bytes.size(), kMarkBytes));
  tail_.erase(0, tail_.size() - std::min(tail_.size(), kMarkBytes));
  // Nothing follows the mark until this node has acknowledged the file.
  if (tail_ == mark) {
    complete_ = true;
    received_ -= kMarkBytes;
    if (ftruncate(file_, static_cast<off_t>(received_)) != 0) return SystemError("cut", path_);
  }
  return bytes.size();
}

absl::Status FileReceiver::Finish() {
  const bool synced = fsync(file_) == 0;
  const absl::Status status = synced ? absl::OkStatus() : SystemError("sync", path_);
  if (synced) close(std::exchange(file_, -1));
  return status;
}

absl::StatusOr<size_t> LoadingReceiver::TakeMark(std::string_view bytes) {
  const std::string_view due = std::string_view(announced_.mark).substr(marked_, bytes.size());
  if (!bytes.starts_with(due)) return absl::DataLossError("no mark stands behind the copy");
  marked_ += due.size();
  complete_ = marked_ == announced_.mark.size();
  return due.size();
}

absl::StatusOr<size_t> LoadingReceiver::Take(std::string_view bytes) {
  if (data_.arrived()) return TakeMark(bytes);
  const bool marked = !announced_.mark.empty();
  const absl::StatusOr<size_t> taken =
      data_.TakeArriving(marked ? bytes : bytes.substr(0, length() - received_));
  if (!taken.ok()) return taken;
  received_ += *taken;
  if (marked) return taken;
  complete_ = received_ == length();
  if (complete_ == data_.arrived()) return taken;
  return absl::DataLossError(StrCat("the copy has ", complete_ ? "more" : "fewer",
                                    " bytes than the ", length(), " that were announced"));
}

}  // namespace slotmesh::node
