// One allocation of a value. Unlike a vector's, it can fail, a MemoryMover can move it, and its
// pages stay untouched until they are used. A Block itself may be moved with memcpy.
// Thread-compatible.
#ifndef SLOTMESH_NODE_RECORDS_BLOCK_H_
#define SLOTMESH_NODE_RECORDS_BLOCK_H_

#include <cstddef>
#include <cstdlib>
#include <span>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "node/data/memory_mover.h"
#include "node/data/size_class.h"

namespace slotmesh::node {

// The size of an element, which may be a pointer.
template <typename T>
inline constexpr size_t kBytesOf = sizeof(T);  // NOLINT(bugprone-sizeof-expression)

class Block {
 public:
  // Returns ResourceExhausted if the allocator fails.
  static absl::StatusOr<Block> Zeroed(size_t size);
  // A failure is fatal, as in Resize().
  static Block CopyOf(std::string_view bytes);

  Block() = default;
  Block(Block&& other) noexcept { *this = std::move(other); }
  Block& operator=(Block&& other) noexcept {
    std::swap(data_, other.data_);
    std::swap(size_, other.size_);
    return *this;
  }
  ~Block() { std::free(data_); }

  // Leaves new bytes uninitialised. A failure is fatal as in a container, so the new size must be
  // small, or in proportion to the bytes of a request.
  void Resize(size_t size);
  void Relocate(MemoryMover& mover) { data_ = mover.Move(data_); }

  size_t size() const { return size_; }
  size_t allocated_bytes() const { return RoundToSizeClass(size_); }
  char* data() { return data_; }
  const char* data() const { return data_; }
  std::string_view view() const { return {data_, size_}; }
  template <typename T>
  std::span<T> As() {
    return {reinterpret_cast<T*>(data_), size_ / kBytesOf<T>};
  }
  template <typename T>
  std::span<const T> As() const {
    return {reinterpret_cast<const T*>(data_), size_ / kBytesOf<T>};
  }

 private:
  char* data_ = nullptr;
  size_t size_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_RECORDS_BLOCK_H_
