#include "node/persist/chunk_packer.h"

#include <algorithm>

#include "node/codec/rdb_writer.h"

namespace slotmesh::node {

std::string_view ChunkPacker::Pack(const RdbChunk& chunk) {
  long_strings_.clear();
  size_t short_bytes = 0;
  for (const RdbPlainString& string : chunk.strings) {
    if (string.size > kShortBytesMax) {
      long_strings_.push_back(string);
    } else {
      short_bytes += string.size;
    }
  }
  const bool skips = pause_left_ > 0;
  if (skips) --pause_left_;
  const std::vector<RdbPlainString>& strings = skips ? long_strings_ : chunk.strings;
  if (strings.empty()) return chunk.bytes;
  packed_.clear();
  PackStrings(chunk.bytes, strings, &packed_);
  if (!skips && short_bytes >= kTrialBytesMin) {
    const bool failed = packed_.size() + short_bytes / 64 > chunk.bytes.size();
    pause_left_ = pause_ = failed ? std::clamp(2 * pause_, 1, kSkippedChunksMax) : 0;
  }
  return packed_;
}

}  // namespace slotmesh::node
