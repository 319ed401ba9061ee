#include "node/persist/output_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <mutex>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr size_t kSyncEvery = 4 << 20;

absl::Status SystemError(std::string_view what, const std::string& path) {
  return absl::UnavailableError(StrCat(what, " ", path, ": ", std::strerror(errno)));
}

class SystemOutputFile final : public OutputFile {
 public:
  SystemOutputFile(std::string path, std::string temporary, bool sync_as_it_grows)
      : path_(std::move(path)),
        temporary_(std::move(temporary)),
        sync_as_it_grows_(sync_as_it_grows) {}
  ~SystemOutputFile() override {
    Abandon();
    if (fd_ >= 0) close(fd_);
  }

  absl::Status OpenOnce() {
    if (fd_ >= 0) return absl::OkStatus();
    const std::lock_guard lock(mutex_);
    if (abandoned_) return Abandoned();
    fd_ = open(temporary_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    owns_temporary_ = fd_ >= 0;
    return owns_temporary_ ? absl::OkStatus() : SystemError("cannot create", temporary_);
  }

  absl::Status Write(std::string_view bytes) override {
    if (absl::Status opened = OpenOnce(); !opened.ok()) return opened;
    while (!bytes.empty()) {
      const ssize_t written = write(fd_, bytes.data(), bytes.size());
      if (written < 0) {
        if (errno == EINTR) continue;
        return SystemError("cannot write to", temporary_);
      }
      bytes.remove_prefix(static_cast<size_t>(written));
      unsynced_ += static_cast<size_t>(written);
      if (!sync_as_it_grows_ || unsynced_ < kSyncEvery || hurried_) continue;
      if (fdatasync(fd_) != 0) return SystemError("cannot sync", temporary_);
      unsynced_ = 0;
    }
    return absl::OkStatus();
  }

  void SetHurried(bool hurried) override { hurried_ = hurried; }

  // The unlink is quick, because the system frees an open file's blocks only when it is closed.
  void Abandon() override {
    const std::lock_guard lock(mutex_);
    abandoned_ = true;
    if (std::exchange(owns_temporary_, false)) unlink(temporary_.c_str());
  }

  absl::Status Commit() override {
    if (absl::Status opened = OpenOnce(); !opened.ok()) return opened;
    if (fsync(fd_) != 0) return SystemError("cannot sync", temporary_);
    if (close(std::exchange(fd_, -1)) != 0) return SystemError("cannot close", temporary_);
    const absl::Status renamed = Rename();
    return renamed.ok() ? SyncDirectoryOf(path_) : renamed;
  }

 private:
  absl::Status Abandoned() const {
    return absl::CancelledError(StrCat(temporary_, " was abandoned"));
  }

  absl::Status Rename() {
    const std::lock_guard lock(mutex_);
    if (abandoned_) return Abandoned();
    if (std::rename(temporary_.c_str(), path_.c_str()) != 0) {
      return SystemError("cannot give its name to", path_);
    }
    owns_temporary_ = false;
    return absl::OkStatus();
  }

  int fd_ = -1;
  const std::string path_;
  const std::string temporary_;
  const bool sync_as_it_grows_;
  size_t unsynced_ = 0;
  std::atomic<bool> hurried_ = false;
  std::mutex mutex_;  // Guards the members below.
  bool owns_temporary_ = false;
  bool abandoned_ = false;
};

}  // namespace

absl::Status SyncDirectoryOf(const std::string& path) {
  const std::string parent = std::filesystem::path(path).parent_path().string();
  const std::string directory = parent.empty() ? "." : parent;
  const int fd = open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return SystemError("cannot open directory", directory);
  const bool synced = fsync(fd) == 0;
  const int error = errno;
  close(fd);
  errno = error;
  // Some file systems cannot sync directories; what they promise is all there is.
  if (synced || error == EINVAL) return absl::OkStatus();
  return SystemError("cannot sync directory", directory);
}

absl::StatusOr<std::unique_ptr<OutputFile>> CreateOutputFile(const std::string& path,
                                                             const std::string& temporary,
                                                             bool sync_as_it_grows) {
  auto file = std::make_unique<SystemOutputFile>(path, temporary, sync_as_it_grows);
  if (absl::Status opened = file->OpenOnce(); !opened.ok()) return opened;
  return file;
}

std::unique_ptr<OutputFile> DeferredOutputFile(const std::string& path,
                                               const std::string& temporary,
                                               bool sync_as_it_grows) {
  return std::make_unique<SystemOutputFile>(path, temporary, sync_as_it_grows);
}

}  // namespace slotmesh::node
