#include "node/backup/log_uploader.h"

#include "admin/repository/compression.h"
#include "admin/repository/marks.h"
#include "admin/repository/shard_objects.h"
#include "node/persist/mapped_file.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node {

std::optional<backup::Segment> LastSpooledSegment(const SpoolNotes& notes) {
  const auto files = Spool::FilesIn(notes.folder());
  for (auto file = files.rbegin(); file != files.rend(); ++file) {
    const absl::StatusOr<MappedFile> mapped = MappedFile::Open(file->second.path);
    const auto contents =
        backup::SplitIntoSegments(mapped.ok() ? mapped->bytes() : "", file->second.begin);
    if (!contents.empty()) return contents.back().segment;
  }
  // No file has a mark, so the last one has left the spool with an upload.
  return backup::Segment::Parse(notes.Read(SpoolNotes::Note::kUploaded));
}

std::vector<backup::Segment> LogUploader::TakeUploaded() {
  const std::lock_guard lock(mutex_);
  return std::exchange(uploaded_, {});
}

absl::StatusOr<bool> LogUploader::Step() {
  // A replica connects too, so that a fault shows before a failover.
  ASSIGN_OR_RETURN(backup::Repository* const repository, worker_.Connect());
  const std::optional<Spool::File> file = spool_.OldestDue();
  if (!file.has_value()) return false;
  const absl::StatusOr<MappedFile> mapped = MappedFile::Open(file->path);
  // A file that is gone is skipped. The next audit finds the hole, and the primary takes a base.
  if (!mapped.ok() && !absl::IsNotFound(mapped.status())) return mapped.status();
  for (const auto& content :
       backup::SplitIntoSegments(mapped.ok() ? mapped->bytes() : "", file->begin)) {
    const BufferCharge frame_and_object(
        buffers_, 2 * MemoryOfString(content.bytes.size()) + backup::kCompressorBytes);
    RETURN_IF_ERROR(backup::StoreSegment(*repository, content));
    notes_.Write(SpoolNotes::Note::kUploaded, content.segment.Name());
    const std::lock_guard lock(mutex_);
    uploaded_.push_back(content.segment);
  }
  // After an error above, the next step stores the whole file again, under the same names.
  spool_.RemoveOldest();
  return true;
}

}  // namespace slotmesh::node
