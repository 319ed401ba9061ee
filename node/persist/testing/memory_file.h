// For tests: bytes in memory in place of a file.
#ifndef SLOTMESH_NODE_PERSIST_TESTING_MEMORY_FILE_H_
#define SLOTMESH_NODE_PERSIST_TESTING_MEMORY_FILE_H_

#include <cstddef>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "node/persist/output_file.h"

namespace slotmesh::node {

class MemoryFile : public OutputFile {
 public:
  static constexpr size_t kPlenty = size_t{1} << 30;

  // Borrows the string. Unavailable for what would make it longer than `room`.
  explicit MemoryFile(std::string* bytes, size_t room = kPlenty) : bytes_(bytes), room_(room) {}

  absl::Status Write(std::string_view bytes) override {
    if (bytes_->size() + bytes.size() > room_) return absl::UnavailableError("no room");
    bytes_->append(bytes);
    return absl::OkStatus();
  }
  absl::Status Commit() override { return absl::OkStatus(); }

 private:
  std::string* const bytes_;
  const size_t room_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_TESTING_MEMORY_FILE_H_
