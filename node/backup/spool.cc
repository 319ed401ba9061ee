#include "node/backup/spool.h"

#include <unistd.h>

#include <filesystem>
#include <map>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

uint64_t BytesOf(const std::vector<Backlog::Piece>& pieces) {
  uint64_t bytes = 0;
  for (const Backlog::Piece& piece : pieces) bytes += piece.bytes.size();
  return bytes;
}

}  // namespace

// A file is named "NUMBER-OFFSET". The number gives the order, because offsets may start again.
std::map<uint64_t, Spool::File> Spool::FilesIn(const std::string& folder) {
  std::map<uint64_t, Spool::File> files;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::pair<std::string, std::string> name =
        absl::StrSplit(entry->path().filename().string(), absl::MaxSplits('-', 1));
    uint64_t number = 0;
    std::error_code unreadable;
    Spool::File file{.path = entry->path(), .bytes = entry->file_size(unreadable), .due = true};
    if (!unreadable && absl::SimpleAtoi(name.first, &number) &&
        absl::SimpleAtoi(name.second, &file.begin)) {
      files[number] = std::move(file);
    }
  }
  return files;
}

uint64_t Spool::Clear(const std::string& folder) {
  uint64_t bytes = 0;
  for (const auto& [number, file] : FilesIn(folder)) {
    unlink(file.path.c_str());
    bytes += file.bytes;
  }
  return bytes;
}

Spool::Spool(std::string folder, const BufferAccount& buffers, std::function<void()> on_due)
    : folder_(std::move(folder)), on_due_(std::move(on_due)), queued_(buffers) {
  for (auto& [number, file] : FilesIn(folder_)) {
    next_number_ = number + 1;
    disk_bytes_ += file.bytes;
    files_.push_back(std::move(file));
  }
}

void Spool::Finish() {
  writer_.WaitUntilIdle();
  if (open_ != nullptr) open_->Sync().IgnoreError();
  open_.reset();
}

void Spool::Append(uint64_t offset, std::vector<Backlog::Piece> pieces) {
  queued_.Add(BytesOf(pieces));
  writer_.Post([this, offset, pieces = std::move(pieces)]() mutable {
    // After an error the pieces are discarded, because the spool must have no hole.
    const absl::Status written = usage().error.empty() ? Write(offset, pieces) : absl::OkStatus();
    if (!written.ok()) CloseFile();
    const uint64_t freed = BytesOf(pieces);
    pieces.clear();
    const std::lock_guard lock(mutex_);
    queued_.Release(freed);
    if (!written.ok()) error_ = std::string(written.message());
  });
}

void Spool::EndSegment(bool due) {
  writer_.Post([this] { CloseFile(); });
  if (!due) return;
  {
    const std::lock_guard lock(mutex_);
    // usage() must report due files at once, or a shutdown would not wait for their upload.
    ++queued_due_ends_;
  }
  writer_.Post([this] {
    std::unique_lock lock(mutex_);
    for (auto file = files_.rbegin(); file != files_.rend() && !file->due; ++file) file->due = true;
    --queued_due_ends_;
    lock.unlock();
    on_due_();
  });
}

void Spool::DropUpTo(uint64_t offset) {
  writer_.Post([this, offset] { DropFiles(offset); });
}

void Spool::ClearError() {
  const std::lock_guard lock(mutex_);
  error_.clear();
}

SpoolUsage Spool::usage() const {
  const std::lock_guard lock(mutex_);
  return {.bytes = disk_bytes_ + queued_.bytes(),
          .queued_bytes = queued_.bytes(),
          .has_due = queued_due_ends_ > 0 || (!files_.empty() && files_.front().due),
          .error = error_};
}

std::optional<Spool::File> Spool::OldestDue() const {
  const std::lock_guard lock(mutex_);
  return !files_.empty() && files_.front().due ? std::optional(files_.front()) : std::nullopt;
}

void Spool::RemoveOldest() {
  std::unique_lock lock(mutex_);
  const File file = std::move(files_.front());
  files_.pop_front();
  disk_bytes_ -= file.bytes;
  lock.unlock();
  unlink(file.path.c_str());
}

absl::Status Spool::Write(uint64_t offset, const std::vector<Backlog::Piece>& pieces) {
  if (open_ == nullptr) {
    const std::string name = StrCat(next_number_++, "-", offset);
    ASSIGN_OR_RETURN(open_, LocalFile::Create(folder_, name));
    opened_ = {.path = StrCat(folder_, "/", name), .begin = offset};
  }
  absl::Status status;
  for (const Backlog::Piece& piece : pieces) {
    if (status.ok()) status = open_->Append(piece.bytes);
  }
  const std::lock_guard lock(mutex_);
  // The bytes before an error are on the disk too.
  disk_bytes_ += open_->size() - opened_.bytes;
  opened_.bytes = open_->size();
  return status;
}

void Spool::CloseFile() {
  if (open_ == nullptr) return;
  open_.reset();
  const std::lock_guard lock(mutex_);
  files_.push_back(opened_);
}

void Spool::DropFiles(uint64_t offset) {
  std::vector<std::string> paths;
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(files_, [&](const File& file) {
      if (file.due || file.begin + file.bytes > offset) return false;
      disk_bytes_ -= file.bytes;
      paths.push_back(file.path);
      return true;
    });
  }
  // The engine thread takes the lock in usage(), and must not wait for the disk.
  for (const std::string& path : paths) unlink(path.c_str());
}

}  // namespace slotmesh::node
