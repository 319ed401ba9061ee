#include "node/backup/log_uploader.h"

#include "admin/repository/marks.h"
#include "node/persist/mapped_file.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

// The states go first, because a segment's name promises them.
absl::Status StoreSegment(backup::Repository& repository, const backup::SegmentContent& content) {
  const backup::ShardFolders folders(content.shard);
  const std::string name = content.segment.Name();
  if (content.segment.has_states) {
    absl::Status stored =
        repository.Put(StrCat(folders.states, "/", name), backup::ToJson(content.states));
    if (!stored.ok()) return stored;
  }
  return repository.Put(StrCat(folders.log, "/", name), content.bytes);
}

}  // namespace

std::optional<backup::Segment> LogUploader::last_stored() const {
  const std::lock_guard lock(mutex_);
  return last_stored_;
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
    const BufferCharge object(buffers_, MemoryOfString(content.bytes.size()));
    if (absl::Status stored = StoreSegment(**repository, content); !stored.ok()) return stored;
    const std::lock_guard lock(mutex_);
    last_stored_ = content.segment;
  }
  spool_.RemoveOldest();
  return true;
}

}  // namespace slotmesh::node
