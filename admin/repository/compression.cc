#include "admin/repository/compression.h"

#include <zstd.h>

#include <cstdint>

namespace slotmesh::backup {

std::optional<std::string> Compress(std::string_view content) {
  constexpr int kLevel = 1;  // One thread must keep up with all writes of a shard.
  if (content.empty() || content.size() > kCompressedContentBytesMax) return std::nullopt;
  std::string frame(content.size() - 1, '\0');
  const size_t size =
      ZSTD_compress(frame.data(), frame.size(), content.data(), content.size(), kLevel);
  if (ZSTD_isError(size) != 0) return std::nullopt;
  frame.resize(size);
  return frame;
}

std::optional<std::string> Decompress(std::string_view frame) {
  // The results for an unknown size and for an error exceed the limit too.
  const uint64_t size = ZSTD_getFrameContentSize(frame.data(), frame.size());
  if (size > kCompressedContentBytesMax) return std::nullopt;
  std::string content(size, '\0');
  if (ZSTD_decompress(content.data(), size, frame.data(), frame.size()) != size)
    return std::nullopt;
  return content;
}

}  // namespace slotmesh::backup
