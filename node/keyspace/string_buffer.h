// StringBuffer: the bytes of a string that has an allocation of its own, with room to grow.
//
// One Entry holds the buffer. A reply may pin it, so that the socket is written from the stored
// bytes. The bytes of a pinned buffer must not change or move. The buffer is freed when the entry
// and all pins have released it.
//
// Threads: the engine thread creates and destroys all pins. Any thread may read pinned bytes. The
// reclaimer thread may release the entry's reference, which is why the count is atomic.
#ifndef SLOTMESH_NODE_KEYSPACE_STRING_BUFFER_H_
#define SLOTMESH_NODE_KEYSPACE_STRING_BUFFER_H_

#include <atomic>
#include <cstddef>
#include <memory>

namespace slotmesh::node {

class StringBuffer {
 public:
  StringBuffer(const StringBuffer&) = delete;
  StringBuffer& operator=(const StringBuffer&) = delete;

  // An empty buffer with room for at least `capacity` bytes, which are zero if `zero` is set. Zero
  // pages of a large buffer use no memory until they are written.
  static StringBuffer* New(size_t capacity, bool zero = false);
  // Drops the reference that New returned.
  void Release();

  // Keeps the buffer allocated until the result is destroyed.
  std::shared_ptr<const void> Pin();
  // REQUIRES: the caller holds the reference that New returned.
  bool pinned() const { return references_.load(std::memory_order_acquire) > 1; }

  char* bytes() { return reinterpret_cast<char*>(this + 1); }
  size_t length() const { return length_; }
  void set_length(size_t length) { length_ = length; }
  size_t capacity() const { return capacity_; }

 private:
  explicit StringBuffer(size_t capacity) : capacity_(capacity) {}

  std::atomic<size_t> references_ = 1;
  size_t length_ = 0;
  size_t capacity_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_STRING_BUFFER_H_
