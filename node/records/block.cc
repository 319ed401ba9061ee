#include "node/records/block.h"

#include <cstddef>
#include <cstdlib>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/data/reallocate.h"
#include "node/data/size_class.h"
#include "slots/base/check.h"

namespace slotmesh::node {

absl::StatusOr<Block> Block::Zeroed(size_t size) {
  Block block;
  if (size == 0) return block;
  block.data_ = static_cast<char*>(std::calloc(RoundToSizeClass(size), 1));
  if (block.data_ == nullptr)
    return absl::ResourceExhaustedError("insufficient memory for the sketch");
  block.size_ = size;
  return block;
}

Block Block::CopyOf(std::string_view bytes) {
  Block block;
  block.Resize(bytes.size());
  bytes.copy(block.data(), bytes.size());
  return block;
}

void Block::Resize(size_t size) {
  if (size == 0) {
    std::free(std::exchange(data_, nullptr));
  } else if (RoundToSizeClass(size) != allocated_bytes()) {
    data_ = static_cast<char*>(Reallocate(data_, size_, RoundToSizeClass(size)));
    CHECK(data_ != nullptr);
  }
  size_ = size;
}

}  // namespace slotmesh::node
