#include "node/persist/local_file.h"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <vector>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr uint64_t kRoomCheckBytes = 1 << 20;
// These files leave this share of the disk free, up to kReserveBytesMax.
constexpr uint64_t kReserveShare = 20;
constexpr uint64_t kReserveBytesMax = 1 << 30;
constexpr off_t kReadAheadBytes = 4 << 20;

}  // namespace

absl::StatusOr<std::shared_ptr<LocalFile>> LocalFile::Create(const std::string& folder,
                                                             const std::string& name) {
  std::string path = StrCat(folder, "/", name.empty() ? "temp-backup-XXXXXX" : name);
  const int descriptor =
      name.empty() ? mkostemp(path.data(), O_CLOEXEC)
                   : open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (descriptor < 0) {
    return absl::UnavailableError(
        StrCat("cannot create a file in ", folder, ": ", std::strerror(errno)));
  }
  if (name.empty()) unlink(path.c_str());
  return std::make_shared<LocalFile>(descriptor, folder);
}

LocalFile::~LocalFile() { close(descriptor_); }

absl::Status LocalFile::Error(std::string_view action) const {
  return absl::UnavailableError(
      StrCat("cannot ", action, " a file in ", folder_, ": ", std::strerror(errno)));
}

uint64_t LocalFile::Room() const {
  struct statvfs disk {};
  if (fstatvfs(descriptor_, &disk) != 0) return UINT64_MAX;
  // Some file systems report no size.
  if (disk.f_blocks == 0) return UINT64_MAX;
  const uint64_t reserve =
      std::min(disk.f_blocks * disk.f_frsize / kReserveShare, kReserveBytesMax);
  return std::max(disk.f_bavail * disk.f_frsize, reserve) - reserve;
}

absl::Status LocalFile::AppendAll(absl::Span<const std::string_view> pieces) {
  if (size_ >= room_checked_until_) {
    if (Room() == 0) {
      return absl::ResourceExhaustedError(StrCat("the disk of ", folder_, " is nearly full"));
    }
    room_checked_until_ = size_ + kRoomCheckBytes;
  }
  std::vector<iovec> parts;
  for (const std::string_view piece : pieces) {
    if (!piece.empty()) parts.push_back({const_cast<char*>(piece.data()), piece.size()});
  }
  for (absl::Span<iovec> rest = absl::MakeSpan(parts); !rest.empty();) {
    const ssize_t written = writev(descriptor_, rest.data(), static_cast<int>(rest.size()));
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return Error("write");
    auto bytes = static_cast<size_t>(written);
    size_ += bytes;
    for (; !rest.empty() && bytes >= rest[0].iov_len; rest.remove_prefix(1))
      bytes -= rest[0].iov_len;
    if (bytes > 0)
      rest[0] = {static_cast<char*>(rest[0].iov_base) + bytes, rest[0].iov_len - bytes};
  }
  return absl::OkStatus();
}

void LocalFile::DiscardBefore(uint64_t end) const {
  fallocate(descriptor_, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, static_cast<off_t>(end));
}

absl::Status LocalFile::Sync() const {
  return fdatasync(descriptor_) == 0 ? absl::OkStatus() : Error("sync");
}

absl::StatusOr<std::string> LocalFile::Read(uint64_t offset, size_t bytes) const {
  std::string content(bytes, '\0');
  const auto begin = static_cast<off_t>(offset);
  if (pread(descriptor_, content.data(), bytes, begin) != static_cast<ssize_t>(bytes))
    return Error("read");
  posix_fadvise(descriptor_, begin + static_cast<off_t>(bytes) + kReadAheadBytes,
                static_cast<off_t>(bytes), POSIX_FADV_WILLNEED);
  return content;
}

}  // namespace slotmesh::node
