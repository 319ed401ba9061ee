#include "node/backup/log_uploader.h"

#include "admin/repository/compression.h"
#include "admin/repository/marks.h"
#include "admin/repository/shard_objects.h"
#include "node/persist/mapped_file.h"

namespace slotmesh::node {

std::optional<backup::Segment> LastSpooledSegment(const SpoolNotes& notes) {
  const auto files = Spool::FilesIn(notes.folder());
  for (auto file = files.rbegin(); file != files.rend(); ++file) {
    const absl::StatusOr<MappedFile> mapped = MappedFile::Open(file->second.path);
    const auto contents =
        backup::SplitIntoSegments(mapped.ok() ? mapped->bytes() : "", file->second.begin);
    if (!contents.empty()) return contents.back().segment;
  }
  return backup::Segment::Parse(notes.Read(SpoolNotes::Note::kUploaded));
}

std::vector<backup::Segment> LogUploader::TakeUploaded() {
  const std::lock_guard lock(mutex_);
  return std::exchange(uploaded_, {});
}

absl::StatusOr<bool> LogUploader::Step() {
  // A replica connects too, so that a fault shows before a failover.
  const absl::StatusOr<backup::Repository*> repository = worker_.Connect();
  if (!repository.ok()) return repository.status();
  const std::optional<Spool::File> file = spool_.OldestDue();
  if (!file.has_value()) return false;
  const absl::StatusOr<MappedFile> mapped = MappedFile::Open(file->path);
  if (!mapped.ok() && !absl::IsNotFound(mapped.status())) return mapped.status();
  for (const auto& content :
       backup::SplitIntoSegments(mapped.ok() ? mapped->bytes() : "", file->begin)) {
    const BufferCharge frame_and_object(
        buffers_, 2 * MemoryOfString(content.bytes.size()) + backup::kCompressorBytes);
    if (absl::Status stored = backup::StoreSegment(**repository, content); !stored.ok())
      return stored;
    notes_.Write(SpoolNotes::Note::kUploaded, content.segment.Name());
    const std::lock_guard lock(mutex_);
    uploaded_.push_back(content.segment);
  }
  spool_.RemoveOldest();
  return true;
}

}  // namespace slotmesh::node
