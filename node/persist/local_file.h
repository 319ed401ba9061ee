// A file in the node's directory that a backup or a replica needs for a while.
//
// Writes fail before they fill the disk, which the RDB and append-only files need. One thread may
// append while others read.
#ifndef SLOTMESH_NODE_PERSIST_LOCAL_FILE_H_
#define SLOTMESH_NODE_PERSIST_LOCAL_FILE_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/types/span.h"

namespace slotmesh::node {

class LocalFile {
 public:
  // With an empty `name`, the file vanishes with this object, and also if the process is killed.
  static absl::StatusOr<std::shared_ptr<LocalFile>> Create(const std::string& folder,
                                                           const std::string& name = "");
  LocalFile(int descriptor, std::string folder)
      : descriptor_(descriptor), folder_(std::move(folder)) {}
  // May take long for a large file without a name.
  ~LocalFile();
  LocalFile(const LocalFile&) = delete;
  LocalFile& operator=(const LocalFile&) = delete;

  absl::Status Append(std::string_view bytes) { return AppendAll({&bytes, 1}); }
  // REQUIRES: at most IOV_MAX pieces.
  absl::Status AppendAll(absl::Span<const std::string_view> pieces);
  absl::Status Sync() const;
  uint64_t size() const { return size_; }
  // Also makes the system read ahead. REQUIRES: the bytes lie within size().
  absl::StatusOr<std::string> Read(uint64_t offset, size_t bytes) const;
  // Frees the disk space of the bytes before `end`, if the file system can.
  void DiscardBefore(uint64_t end) const;
  // The free bytes of the disk, beyond those that such files leave alone.
  uint64_t Room() const;

 private:
  absl::Status Error(std::string_view action) const;

  const int descriptor_;
  const std::string folder_;
  std::atomic<uint64_t> size_ = 0;
  uint64_t room_checked_until_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_LOCAL_FILE_H_
