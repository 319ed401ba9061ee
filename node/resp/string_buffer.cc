#include "node/resp/string_buffer.h"

#include <cstdlib>
#include <new>

#include "slots/base/check.h"

namespace slotmesh::node {

StringBuffer::Reference StringBuffer::New(size_t capacity, bool zero) {
  const size_t bytes = sizeof(StringBuffer) + capacity;
  void* memory = zero ? std::calloc(bytes, 1) : std::malloc(bytes);
  CHECK(memory != nullptr);
  return Reference(new (memory) StringBuffer(capacity));
}

void StringBuffer::Reallocate(Reference& buffer, size_t capacity) {
  CHECK(!buffer->pinned());
  void* const old = buffer.release();
  void* const memory = std::realloc(old, sizeof(StringBuffer) + capacity);
  CHECK(memory != nullptr);
  buffer.reset(new (memory) StringBuffer(capacity));
}

StringBuffer::Reference StringBuffer::Share() {
  references_.fetch_add(1, std::memory_order_relaxed);
  return Reference(this);
}

void StringBuffer::Release() {
  // The last holder skips the atomic write, because nobody else can add a reference.
  if (references_.load(std::memory_order_acquire) == 1 ||
      references_.fetch_sub(1, std::memory_order_acq_rel) == 1) {
    std::free(this);
  }
}

}  // namespace slotmesh::node
