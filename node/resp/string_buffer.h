// StringBuffer: the bytes of a long string, which a request, a key and replies can share.
//
// The parser reads a big argument into a buffer, an Entry stores that buffer, and a reply pins it
// so that the socket is written from the stored bytes. Each holder has a reference, and the last
// one frees the buffer. The bytes must not change or move while there is more than one.
//
// Threads: only the engine thread adds references. Any holder may read the bytes. I/O threads and
// the reclaimer thread release references too, which is why the count is atomic.
#ifndef SLOTMESH_NODE_RESP_STRING_BUFFER_H_
#define SLOTMESH_NODE_RESP_STRING_BUFFER_H_

#include <atomic>
#include <cstddef>
#include <memory>

namespace slotmesh::node {

class StringBuffer {
 public:
  struct Releaser {
    void operator()(StringBuffer* buffer) const { buffer->Release(); }
  };
  using Reference = std::unique_ptr<StringBuffer, Releaser>;

  StringBuffer(const StringBuffer&) = delete;
  StringBuffer& operator=(const StringBuffer&) = delete;

  // An empty buffer with room for `capacity` bytes, which are zero if `zero` is set. Zero pages of
  // a large buffer use no memory until they are written.
  static Reference New(size_t capacity, bool zero = false);
  // Keeps the bytes that fit, and sets length() to 0. REQUIRES: !buffer->pinned().
  static void Reallocate(Reference& buffer, size_t capacity);

  Reference Share();
  // Like Share(), for holders that do not know this class.
  std::shared_ptr<const void> Pin() { return Share(); }
  // Drops a reference that the caller has taken out of its Reference.
  void Release();
  // True if somebody besides the caller holds a reference.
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

#endif  // SLOTMESH_NODE_RESP_STRING_BUFFER_H_
