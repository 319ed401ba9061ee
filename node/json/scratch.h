// Bytes that grow at their end. Unlike a std::string, it offers room without clearing it, and it
// allocates nothing for a small document. Thread-compatible.
#ifndef SLOTMESH_NODE_JSON_SCRATCH_H_
#define SLOTMESH_NODE_JSON_SCRATCH_H_

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <string_view>

#include "slots/base/check.h"

namespace slotmesh::node::json {

class Scratch {
 public:
  Scratch() {}  // "= default" would let a caller's {} clear `inline_`.
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  ~Scratch() {
    if (begin_ != inline_) std::free(begin_);
  }

  char* data() { return begin_; }
  size_t size() const { return end_ - begin_; }
  std::string_view view() const { return {begin_, size()}; }

  // Returns room for `bytes` at the end. Advance() makes them content.
  char* Reserve(size_t bytes) {
    if (static_cast<size_t>(limit_ - end_) < bytes) [[unlikely]]
      Grow(bytes);
    return end_;
  }
  void Advance(size_t bytes) { end_ += bytes; }
  void Append(std::string_view bytes) { Advance(bytes.copy(Reserve(bytes.size()), bytes.size())); }
  void Append(char byte) {
    *Reserve(1) = byte;
    Advance(1);
  }
  void Truncate(size_t size) { end_ = begin_ + size; }

 private:
  [[gnu::noinline]] void Grow(size_t bytes) {
    const size_t used = size();
    const size_t capacity = std::max(2 * used, used + bytes + sizeof(inline_));
    const bool was_inline = begin_ == inline_;
    begin_ = static_cast<char*>(std::realloc(was_inline ? nullptr : begin_, capacity));
    CHECK(begin_ != nullptr);
    if (was_inline) std::memcpy(begin_, inline_, used);
    end_ = begin_ + used;
    limit_ = begin_ + capacity;
  }

  char inline_[2048];
  char* begin_ = inline_;
  char* end_ = inline_;
  char* limit_ = inline_ + sizeof(inline_);
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_SCRATCH_H_
