#include "node/resp/owned_bytes.h"

#include "slots/base/check.h"

namespace slotmesh::node {

OwnedBytes OwnedBytes::Allocate(size_t capacity) {
  CHECK_GT(capacity, 0u);
  OwnedBytes bytes;
  bytes.data_.reset(static_cast<char*>(std::malloc(capacity)));
  CHECK(bytes.data_ != nullptr);
  bytes.capacity_ = capacity;
  return bytes;
}

}  // namespace slotmesh::node
