#include "node/process/file_claims.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <string_view>

#include "node/codec/crc64.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr const char* kLockFile = "slotmesh.lock";
// Offsets of a file are signed.
constexpr int kUnusedBits = 2;

absl::Status Claim(int descriptor, std::string_view directive, const std::string& name) {
  struct flock lock {};
  lock.l_type = F_WRLCK;
  lock.l_whence = SEEK_SET;
  lock.l_start = static_cast<off_t>(Crc64(0, name) >> kUnusedBits);
  lock.l_len = 1;
  if (fcntl(descriptor, F_OFD_SETLK, &lock) == 0) return absl::OkStatus();
  if (errno != EAGAIN && errno != EACCES) return absl::ErrnoToStatus(errno, kLockFile);
  return absl::FailedPreconditionError(
      StrCat("another node in this directory uses ", name,
             ". Nodes that share a directory need different values of ", directive));
}

}  // namespace

FileClaims::~FileClaims() { close(descriptor_); }

absl::StatusOr<std::unique_ptr<FileClaims>> FileClaims::Make(const Config& config) {
  const int descriptor = open(kLockFile, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
  if (descriptor < 0) return absl::ErrnoToStatus(errno, StrCat("cannot open ", kLockFile));
  std::unique_ptr<FileClaims> claims(new FileClaims(descriptor));
  absl::Status status = Claim(descriptor, "dbfilename", config.dbfilename);
  if (status.ok()) {
    status = Claim(descriptor, "appendfilename",
                   StrCat(config.appenddirname, "/", config.appendfilename));
  }
  if (!status.ok()) return status;
  return claims;
}

}  // namespace slotmesh::node
