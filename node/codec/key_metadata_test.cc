#include "node/codec/key_metadata.h"

#include <gtest/gtest.h>

#include <string>

namespace slotmesh::node {
namespace {

absl::Status SkipKeyMetadata(RdbReader& reader) {
  return ReadKeyMetadata(reader, [&](MetadataClass of) { return DropMetadataItems(reader, of); });
}

// Class "KMT1", version 1, as Redis 8.8 encodes it: characters of 6 bits, 5 bits, 3 flags.
std::string ClassBytes(bool may_be_skipped) {
  const uint32_t name = ((10u << 6 | 12u) << 6 | 19u) << 6 | 53u;
  const uint32_t encoded = name << 8 | 1u << 3 | (may_be_skipped ? 1u : 0u);
  std::string bytes;
  for (int i = 0; i < 4; ++i) bytes.push_back(static_cast<char>(encoded >> (8 * i)));
  return bytes;
}

TEST(KeyMetadataTest, WhatMayBeSkippedIs) {
  const std::string items = std::string("\x02\x07\x05\x03") + "abc" + std::string(1, '\0');
  const std::string bytes = "\x02" + ClassBytes(true) + items + ClassBytes(true) + items + "rest";
  RdbReader reader(bytes);
  EXPECT_TRUE(SkipKeyMetadata(reader).ok());
  EXPECT_EQ(reader.remaining(), 4u);
  for (size_t size = 0; size + 4 < bytes.size(); ++size) {
    RdbReader cut(std::string_view(bytes).substr(0, size));
    EXPECT_FALSE(SkipKeyMetadata(cut).ok()) << size;
  }
}

TEST(KeyMetadataTest, WhatMayNotIsNamed) {
  const std::string bytes = "\x01" + ClassBytes(false) + std::string(1, '\0');
  RdbReader reader(bytes);
  const absl::Status status = SkipKeyMetadata(reader);
  EXPECT_TRUE(absl::IsUnimplemented(status));
  EXPECT_NE(status.message().find("'KMT1'"), std::string::npos) << status;
  const std::string unknown_bytes = "\x01" + ClassBytes(true) + "\x09";
  RdbReader unknown(unknown_bytes);
  EXPECT_TRUE(absl::IsDataLoss(SkipKeyMetadata(unknown)));
}

}  // namespace
}  // namespace slotmesh::node
