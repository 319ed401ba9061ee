#include "modules/arg_frames.h"

namespace slotmesh::modules {

ArgFrames::~ArgFrames() {
  for (const auto& frame : frames_) {
    for (RedisModuleString* string : frame.strings) string->Release();
  }
}

void ArgFrames::Grow(size_t words) {
  if (depth_ == frames_.size()) frames_.emplace_back();
  std::vector<RedisModuleString*>& strings = frames_[depth_].strings;
  while (strings.size() < words) strings.push_back(new RedisModuleString());
}

void ArgFrames::Renew(Frame& frame) {
  for (size_t i = 0; i < frame.used; ++i) {
    RedisModuleString*& string = frame.strings[i];
    if (string->shared()) {
      string->Release();
      string = new RedisModuleString();
    } else if (string->bytes.capacity() > kKeptBytesMax) {
      std::string().swap(string->bytes);
    }
  }
  while (frame.strings.size() > kKeptWordsMax) {
    frame.strings.back()->Release();
    frame.strings.pop_back();
  }
}

}  // namespace slotmesh::modules
