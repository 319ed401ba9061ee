#include "node/persist/outdated_mark.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <memory>
#include <string_view>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "node/codec/crc64.h"
#include "node/persist/append_file.h"
#include "node/persist/mapped_file.h"
#include "node/persist/output_file.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Of each end. An RDB file begins with the time of its writing and ends with a checksum.
constexpr size_t kStampedBytes = 4096;

constexpr std::string_view kFile = "file";
constexpr std::string_view kSavedByCommand = "saved-by-command";
constexpr std::string_view kWithoutSavePoints = "without-save-points";
constexpr std::string_view kRdbFile = "rdb-file";

}  // namespace

std::string StampOf(const std::string& path) {
  const absl::StatusOr<MappedFile> file = MappedFile::Open(path);
  if (!file.ok()) return "";
  const std::string_view bytes = file->bytes();
  const size_t size = std::min(bytes.size(), kStampedBytes);
  const uint64_t sum = Crc64(Crc64(0, bytes.substr(0, size)), bytes.substr(bytes.size() - size));
  return absl::StrFormat("%d-%016x", bytes.size(), sum);
}

std::string MarkPath(const std::string& path) { return StrCat(path, ".outdated"); }

absl::Status MarkOutdated(const std::string& path, const OutdatedMark& mark) {
  const std::string stamp = StampOf(path);
  // An equal mark may be durable already, which its replacement would not be.
  if (stamp.empty() || FindOutdatedMark(path) == mark) return absl::OkStatus();
  std::string text = StrCat("# Data was written after this file. See docs/operating/files.md.\n",
                            kFile, " ", stamp, "\n");
  if (mark.saved_by_command) text += StrCat(kSavedByCommand, " yes\n");
  if (mark.without_save_points) text += StrCat(kWithoutSavePoints, " yes\n");
  if (!mark.rdb_file.empty()) text += StrCat(kRdbFile, " ", mark.rdb_file, "\n");
  const std::string name = MarkPath(path);
  const std::string temporary = StrCat(name, ".temp");
  const absl::StatusOr<std::shared_ptr<AppendFile>> file = CreateAppendFile(temporary);
  absl::Status status = file.ok() ? (*file)->Append(text) : file.status();
  if (status.ok() && std::rename(temporary.c_str(), name.c_str()) != 0) {
    status = absl::ErrnoToStatus(errno, "cannot rename the mark");
  }
  if (!status.ok()) (void)unlink(temporary.c_str());
  return status;
}

absl::Status SyncOutdatedMark(const std::string& path) {
  const int file = open(MarkPath(path).c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0 && errno == ENOENT) return absl::OkStatus();
  if (file < 0) return absl::ErrnoToStatus(errno, "cannot open the mark");
  const int error = fsync(file) == 0 ? 0 : errno;
  close(file);
  return error == 0 ? SyncDirectoryOf(path) : absl::ErrnoToStatus(error, "cannot sync the mark");
}

std::optional<OutdatedMark> FindOutdatedMark(const std::string& path) {
  const absl::StatusOr<MappedFile> file = MappedFile::Open(MarkPath(path));
  if (!file.ok()) return std::nullopt;
  OutdatedMark mark;
  std::string stamp;
  const std::vector<std::string> lines = absl::StrSplit(ToAbsl(file->bytes()), '\n');
  for (const std::string& line : lines) {
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    if (words.size() != 2) continue;
    if (words[0] == kFile) stamp = words[1];
    if (words[0] == kSavedByCommand) mark.saved_by_command = true;
    if (words[0] == kWithoutSavePoints) mark.without_save_points = true;
    if (words[0] == kRdbFile) mark.rdb_file = words[1];
  }
  if (stamp.empty() || stamp != StampOf(path)) return std::nullopt;
  return mark;
}

void RemoveOutdatedMark(const std::string& path) { (void)unlink(MarkPath(path).c_str()); }

}  // namespace slotmesh::node
