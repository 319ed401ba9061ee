#include "node/codec/dump.h"

#include "node/codec/crc64.h"
#include "node/codec/key_metadata.h"
#include "node/codec/rdb_reader.h"
#include "node/codec/rdb_writer.h"
#include "node/resp/errors.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

constexpr size_t kChecksumSize = 8;
constexpr uint16_t kFirstVersionWithKeyMetadata = 14;

uint64_t LittleEndian(std::string_view bytes) {
  uint64_t value = 0;
  for (size_t i = bytes.size(); i-- > 0;) value = value << 8 | static_cast<unsigned char>(bytes[i]);
  return value;
}

}  // namespace

uint16_t DumpVersionOf(RdbType form) {
  if (static_cast<uint8_t>(form) == kRdbMetadataOrSlotImport) return kFirstVersionWithKeyMetadata;
  return RdbFormOf(form).dump_version;
}

void SealDump(std::string* payload) {
  SealDump(payload, payload->empty() ? kRdbVersionWritten
                                     : DumpVersionOf(static_cast<RdbType>((*payload)[0])));
}

void SealDump(std::string* payload, uint16_t version) {
  payload->push_back(static_cast<char>(version & 0xff));
  payload->push_back(static_cast<char>(version >> 8));
  const uint64_t crc = Crc64(0, *payload);
  for (size_t i = 0; i < kChecksumSize; ++i) payload->push_back(static_cast<char>(crc >> (8 * i)));
}

absl::StatusOr<std::string_view> OpenSealed(std::string_view payload, uint16_t* version,
                                            bool any_version) {
  if (payload.size() < kDumpFooterSize) return WireStatus(errors::kBadPayload);
  const size_t checked = payload.size() - kChecksumSize;
  *version = static_cast<uint16_t>(LittleEndian(payload.substr(checked - 2, 2)));
  const bool readable = any_version ? *version > 0 : CanReadRdbVersion(*version);
  const uint64_t checksum = LittleEndian(payload.substr(checked));
  // Redis 8.10 replicates HIMPORT as a RESTORE whose payload has no checksum.
  const bool unchecked = any_version && checksum == 0 && HasHashTemplates(*version);
  if (!readable || (!unchecked && checksum != Crc64(0, payload.substr(0, checked)))) {
    return WireStatus(errors::kBadPayload);
  }
  return payload.substr(0, payload.size() - kDumpFooterSize);
}

absl::StatusOr<DumpedValue> OpenDump(std::string_view payload, bool any_version) {
  DumpedValue value;
  const absl::StatusOr<std::string_view> content = OpenSealed(payload, &value.version, any_version);
  if (!content.ok()) return content.status();
  if (content->empty()) return WireStatus(errors::kBadPayload);
  value.body = *content;
  if (static_cast<uint8_t>(payload[0]) == kRdbMetadataOrSlotImport) {
    RdbReader metadata(content->substr(1));
    const absl::Status skipped =
        ReadKeyMetadata(metadata, [&](MetadataClass) { return SkipMetadataItems(metadata); });
    if (!skipped.ok() || metadata.at_end()) return WireStatus(errors::kBadPayload);
    value.metadata = content->substr(1, metadata.position());
    value.body.remove_prefix(1 + metadata.position());
  }
  value.type =
      RdbTypeOfByte(static_cast<uint8_t>(value.body[0]), value.version).value_or(kRdbUnknownType);
  value.body.remove_prefix(1);
  return value;
}

std::string DumpString(std::string_view value, bool compress) {
  std::string payload;
  payload.reserve(1 + kRdbLengthMax + value.size() + kDumpFooterSize);
  RdbWriter writer(&payload, compress);
  writer.Type(RdbType::kString);
  writer.String(value);
  SealDump(&payload);
  return payload;
}

std::string DumpInteger(int64_t value) {
  std::string payload;
  RdbWriter writer(&payload);
  writer.Type(RdbType::kString);
  writer.IntegerString(value);
  SealDump(&payload);
  return payload;
}

absl::StatusOr<std::string> LoadString(const DumpedValue& value) {
  CHECK(value.type == RdbType::kString);
  RdbReader reader(value.body);
  std::string_view bytes;
  std::string scratch;
  if (!reader.String(&bytes, &scratch)) return reader.status();
  if (!reader.at_end()) return absl::DataLossError("bytes behind a value's end");
  if (bytes.data() == scratch.data()) return scratch;
  return std::string(bytes);
}

}  // namespace slotmesh::node
