// Compresses the content of an object into one frame of zstd (RFC 8878). Pure functions.
#ifndef SLOTMESH_ADMIN_REPOSITORY_COMPRESSION_H_
#define SLOTMESH_ADMIN_REPOSITORY_COMPRESSION_H_

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace slotmesh::backup {

// Larger contents stay uncompressed, so a small object cannot make a reader allocate more.
inline constexpr size_t kCompressedContentBytesMax = 256 << 20;
inline constexpr size_t kCompressorBytes = 640 << 10;  // The memory of zstd during Compress().

// Absent if the frame would not be smaller than `content`.
std::optional<std::string> Compress(std::string_view content);

// Absent for a frame that Compress() cannot have written.
std::optional<std::string> Decompress(std::string_view frame);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_COMPRESSION_H_
