// The words of commands as modules see them: strings that are used again for the next command,
// unless a module has kept them.
//
// Engine thread, or whoever holds the module lock. Frames nest as calls do. Cost of a command: a
// copy of its words.
#ifndef SLOTMESH_MODULES_ARG_FRAMES_H_
#define SLOTMESH_MODULES_ARG_FRAMES_H_

#include <cstddef>
#include <string>
#include <vector>

#include "modules/string.h"
#include "node/resp/args.h"
#include "slots/base/check.h"

namespace slotmesh::modules {

class ArgFrames {
 public:
  // Words of more bytes are given back at the end of the frame.
  static constexpr size_t kKeptBytesMax = 4096;
  static constexpr size_t kKeptWordsMax = 256;

  ArgFrames() = default;
  ~ArgFrames();
  ArgFrames(const ArgFrames&) = delete;
  ArgFrames& operator=(const ArgFrames&) = delete;

  // Copies of `words`, valid until the Pop that belongs to it; longer for those that are retained.
  RedisModuleString** Push(node::Args words) {
    if (depth_ == frames_.size() || frames_[depth_].strings.size() < words.size()) [[unlikely]] {
      Grow(words.size());
    }
    Frame& frame = frames_[depth_++];
    frame.used = words.size();
    RedisModuleString** const strings = frame.strings.data();
    for (size_t i = 0; i < words.size(); ++i) {
      // Consecutive commands mostly have names and keys of the same lengths.
      std::string& bytes = strings[i]->bytes;
      if (bytes.size() == words[i].size()) {
        words[i].copy(bytes.data(), bytes.size());
      } else {
        bytes.assign(words[i]);
      }
    }
    return strings;
  }
  void Pop() {
    CHECK(depth_ > 0);
    Frame& frame = frames_[--depth_];
    const auto reusable = [](const RedisModuleString* string) {
      return !string->shared() && string->bytes.capacity() <= kKeptBytesMax;
    };
    bool all = frame.used <= kKeptWordsMax;
    for (size_t i = 0; i < frame.used; ++i) all &= reusable(frame.strings[i]);
    if (!all) [[unlikely]]
      Renew(frame);
  }

 private:
  struct Frame {
    std::vector<RedisModuleString*> strings;  // Its array stays in place when frames_ grows.
    size_t used = 0;
  };

  // Makes room for so many words in the next frame.
  void Grow(size_t words);
  // Replaces the strings that modules have kept, and frees what is too large to keep.
  static void Renew(Frame& frame);

  std::vector<Frame> frames_;
  size_t depth_ = 0;
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_ARG_FRAMES_H_
