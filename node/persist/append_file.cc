#include "node/persist/append_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

class SystemAppendFile : public AppendFile {
 public:
  SystemAppendFile(int fd, uint64_t size) : fd_(fd), size_(size) {}
  ~SystemAppendFile() override { close(fd_); }

  absl::Status Append(std::string_view bytes) override {
    std::string_view left = bytes;
    while (!left.empty()) {
      const ssize_t written = write(fd_, left.data(), left.size());
      if (written >= 0) {
        left.remove_prefix(static_cast<size_t>(written));
        continue;
      }
      if (errno == EINTR) continue;
      const absl::Status status = absl::UnavailableError(std::strerror(errno));
      if (ftruncate(fd_, static_cast<off_t>(size_)) != 0) {
        return absl::DataLossError(
            StrCat(ToStd(status.message()), ", and part of it stayed: ", std::strerror(errno)));
      }
      return status;
    }
    size_ += bytes.size();
    return absl::OkStatus();
  }

  absl::Status Sync() override {
    if (fdatasync(fd_) == 0) return absl::OkStatus();
    return absl::UnavailableError(std::strerror(errno));
  }

  uint64_t size() const override { return size_; }

 private:
  const int fd_;
  uint64_t size_;
};

absl::StatusOr<std::shared_ptr<AppendFile>> OpenForAppending(const std::string& path,
                                                             int more_flags) {
  const int fd = open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | more_flags, 0644);
  struct stat about {};
  if (fd < 0 || fstat(fd, &about) != 0) {
    const absl::Status status =
        absl::UnavailableError(StrCat("cannot open ", path, ": ", std::strerror(errno)));
    if (fd >= 0) close(fd);
    return status;
  }
  return std::make_shared<SystemAppendFile>(fd, static_cast<uint64_t>(about.st_size));
}

}  // namespace

absl::StatusOr<std::shared_ptr<AppendFile>> OpenAppendFile(const std::string& path) {
  return OpenForAppending(path, 0);
}

absl::StatusOr<std::shared_ptr<AppendFile>> CreateAppendFile(const std::string& path) {
  return OpenForAppending(path, O_TRUNC);
}

void SyncThread::Begin(std::shared_ptr<AppendFile> file) {
  worker_.Post([this, file = std::move(file)] {
    const absl::Status status = file->Sync();
    const std::lock_guard lock(mutex_);
    status_ = status;
  });
}

absl::Status SyncThread::status() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

}  // namespace slotmesh::node
