// The commands that wait for their write to the append-only file.
//
// Behind a slow sync, they may be seconds of writes. They are kept in chunks, so that growth copies
// nothing. A chunk ends where an appended text ends. Thread-compatible.
#ifndef SLOTMESH_NODE_PERSIST_AOF_BUFFER_H_
#define SLOTMESH_NODE_PERSIST_AOF_BUFFER_H_

#include <algorithm>
#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <utility>

#include "node/snapshot/buffer_account.h"

namespace slotmesh::node {

class AofBuffer {
 public:
  // A longer text gets a chunk of its own.
  static constexpr size_t kChunkBytes = (size_t{1} << 20) - 1;

  void Append(std::string_view text) {
    if (last_.size() + text.size() > kChunkBytes && !last_.empty()) [[unlikely]] {
      full_memory_ += MemoryOfString(last_.capacity());
      full_.push_back(std::exchange(last_, {}));
      last_.reserve(std::max(kChunkBytes, text.size()));
    }
    last_ += text;
    size_ += text.size();
  }
  // The oldest chunk, which is empty if the buffer is.
  std::string_view front() const { return full_.empty() ? last_ : full_.front(); }
  void PopFront() {
    size_ -= front().size();
    if (!full_.empty()) {
      full_memory_ -= MemoryOfString(full_.front().capacity());
      return full_.pop_front();
    }
    last_.clear();
    if (last_.capacity() > kChunkBytes) last_.shrink_to_fit();
  }
  // Also frees the chunk that PopFront keeps for reuse.
  void Clear() {
    while (!empty()) PopFront();
    last_.shrink_to_fit();
  }

  bool empty() const { return size_ == 0; }
  size_t size() const { return size_; }
  size_t memory_bytes() const { return full_memory_ + MemoryOfString(last_.capacity()); }

 private:
  std::deque<std::string> full_;
  std::string last_;
  size_t full_memory_ = 0;
  size_t size_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_AOF_BUFFER_H_
