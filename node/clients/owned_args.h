// A request's words, copied or shared: for what outlives the connection's buffer (queued in MULTI,
// parked, blocked).
//
// One allocation for the bytes, one for the views. Movable; the views stay valid when it moves.
#ifndef SLOTMESH_NODE_CLIENTS_OWNED_ARGS_H_
#define SLOTMESH_NODE_CLIENTS_OWNED_ARGS_H_

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "node/registry/command_spec.h"
#include "node/resp/string_buffer.h"

namespace slotmesh::node {

class OwnedArgs {
 public:
  OwnedArgs() = default;
  explicit OwnedArgs(Args args) : OwnedArgs(args, [](std::string_view) { return nullptr; }) {}
  // Shares the words for which `buffer_of` returns their StringBuffer, instead of copying them.
  template <typename BufferOf>
  OwnedArgs(Args args, BufferOf buffer_of) {
    size_t copied_bytes = 0;
    for (std::string_view word : args) {
      size_bytes_ += word.size();
      if (buffer_of(word) == nullptr) copied_bytes += word.size();
    }
    bytes_ = std::make_unique_for_overwrite<char[]>(copied_bytes);
    words_.reserve(args.size());
    char* at = bytes_.get();
    for (std::string_view word : args) {
      if (StringBuffer* const buffer = buffer_of(word)) {
        shared_.push_back(buffer->Share());
        words_.push_back(word);
      } else {
        words_.emplace_back(at, word.size());
        at += word.copy(at, word.size());
      }
    }
  }

  Args view() const { return words_; }
  bool empty() const { return words_.empty(); }
  // What it costs, for limits: bytes of the words and of the views.
  size_t memory_bytes() const { return size_bytes_ + words_.capacity() * sizeof(words_[0]); }

 private:
  size_t size_bytes_ = 0;
  std::unique_ptr<char[]> bytes_;
  std::vector<StringBuffer::Reference> shared_;
  std::vector<std::string_view> words_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLIENTS_OWNED_ARGS_H_
