#include "node/keyspace/string_buffer.h"

#include <cstdlib>
#include <new>

#include "node/data/size_class.h"
#include "slots/check.h"

namespace slotmesh::node {

StringBuffer* StringBuffer::New(size_t capacity, bool zero) {
  const size_t bytes = RoundToSizeClass(sizeof(StringBuffer) + capacity);
  void* memory = zero ? std::calloc(bytes, 1) : std::malloc(bytes);
  CHECK(memory != nullptr);
  return new (memory) StringBuffer(bytes - sizeof(StringBuffer));
}

void StringBuffer::Release() {
  // The last holder skips the atomic write, because nobody else can add a reference.
  if (references_.load(std::memory_order_acquire) == 1 ||
      references_.fetch_sub(1, std::memory_order_acq_rel) == 1) {
    std::free(this);
  }
}

std::shared_ptr<const void> StringBuffer::Pin() {
  references_.fetch_add(1, std::memory_order_relaxed);
  return std::shared_ptr<StringBuffer>(this, [](StringBuffer* buffer) { buffer->Release(); });
}

}  // namespace slotmesh::node
