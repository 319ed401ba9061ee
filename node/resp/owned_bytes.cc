#include "node/resp/owned_bytes.h"

#include <algorithm>
#include <cstring>

#include "slots/check.h"

namespace slotmesh::node {

OwnedBytes OwnedBytes::Allocate(size_t capacity) {
  CHECK_GT(capacity, 0u);
  OwnedBytes bytes;
  bytes.data_.reset(static_cast<char*>(std::malloc(capacity)));
  CHECK(bytes.data_ != nullptr);
  bytes.capacity_ = capacity;
  return bytes;
}

OwnedBytes OwnedBytes::Copy(std::string_view source) {
  OwnedBytes bytes = Allocate(std::max<size_t>(source.size(), 1));
  if (!source.empty()) std::memcpy(bytes.data(), source.data(), source.size());
  bytes.size_ = source.size();
  return bytes;
}

}  // namespace slotmesh::node
