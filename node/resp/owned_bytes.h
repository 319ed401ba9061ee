// A block of bytes from malloc with one owner, for query buffers and replies. Movable;
// thread-compatible.
#ifndef SLOTMESH_NODE_RESP_OWNED_BYTES_H_
#define SLOTMESH_NODE_RESP_OWNED_BYTES_H_

#include <cstddef>
#include <cstdlib>
#include <memory>
#include <utility>

namespace slotmesh::node {

class OwnedBytes {
 public:
  OwnedBytes() = default;
  OwnedBytes(OwnedBytes&& other) noexcept
      : data_(std::move(other.data_)), capacity_(std::exchange(other.capacity_, 0)) {}
  OwnedBytes& operator=(OwnedBytes&& other) noexcept {
    data_ = std::move(other.data_);
    capacity_ = std::exchange(other.capacity_, 0);
    return *this;
  }
  // Uninitialised. REQUIRES: capacity > 0.
  static OwnedBytes Allocate(size_t capacity);

  char* data() { return data_.get(); }
  const char* data() const { return data_.get(); }
  size_t capacity() const { return capacity_; }

 private:
  struct Free {
    void operator()(char* p) const { std::free(p); }
  };
  std::unique_ptr<char, Free> data_;
  size_t capacity_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_RESP_OWNED_BYTES_H_
