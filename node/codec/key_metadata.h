// Metadata that modules keep of a key: Redis 8.8 writes it before the type of the key's value, in
// RDB files and DUMP payloads, behind the opcode 243.
//
//   number of classes, then for each: class (4 bytes), what its module wrote, an end mark
//
// Pure.
#ifndef SLOTMESH_NODE_CODEC_KEY_METADATA_H_
#define SLOTMESH_NODE_CODEC_KEY_METADATA_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "node/codec/rdb_reader.h"

namespace slotmesh::node {

// In a file that begins with "REDIS", and in payloads: metadata of the key that follows. In one
// that begins with "VALKEY", that slots were on their way to the writer.
inline constexpr uint8_t kRdbMetadataOrSlotImport = 243;

inline constexpr size_t kMetadataClassesMax = 7;

// A class as files name it. From the lowest bit: 3 flags, 5 of the version, 4 characters of 6.
struct MetadataClass {
  // Nothing if the name or the version cannot be encoded.
  static std::optional<MetadataClass> Of(std::string_view name, int version, uint64_t flags);
  std::string name() const;
  int version() const;

  uint32_t bits = 0;
};

// Calls `read_class` for each class, with the reader at the class's items. DATA_LOSS for malformed
// bytes.
absl::Status ReadKeyMetadata(RdbReader& reader,
                             absl::FunctionRef<absl::Status(MetadataClass)> read_class);
// Skips the items of one class and their end mark.
absl::Status SkipMetadataItems(RdbReader& reader);
// The same, but UNIMPLEMENTED unless the class's module allows other servers to drop them.
absl::Status DropMetadataItems(RdbReader& reader, MetadataClass of);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CODEC_KEY_METADATA_H_
