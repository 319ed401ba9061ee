#include "node/keyspace/entry_codec.h"

#include "absl/status/status.h"
#include "node/codec/key_metadata.h"
#include "node/codec/rdb_reader.h"
#include "node/codec/rdb_writer.h"
#include "node/types/load_value.h"
#include "node/types/stream.h"

namespace slotmesh::node {
namespace {

absl::StatusOr<Entry*> LoadWithoutMetadata(std::string_view key, const DumpedValue& value,
                                           UnixMillis expiry, const TypeSettings& settings,
                                           int database) {
  if (value.type == RdbType::kString) {
    const absl::StatusOr<std::string> text = LoadString(value);
    if (!text.ok()) return text.status();
    return Entry::NewString(key, *text, expiry);
  }
  RdbReader reader(value.body);
  reader.set_place({key, database});
  const absl::StatusOr<Object*> object = LoadValue(value.type, reader, settings);
  if (!object.ok()) return object.status();
  if (!reader.at_end()) {
    (*object)->type()->Free(*object);
    return absl::DataLossError("bytes behind a value's end");
  }
  return Entry::NewObject(key, *object, expiry);
}

}  // namespace

const ValueType& EncoderOf(const Object& object, EncodedFor reader) {
  const bool lossless = reader == EncodedFor::kSlotmesh && object.type() == &StreamType();
  return lossless ? LosslessStreamType() : *object.type();
}

std::string DumpEntry(const Entry& entry, bool compress, int database, EncodedFor reader) {
  IntText scratch;
  if (entry.is_string() && !entry.has_metadata()) {
    if (entry.is_integer()) return DumpInteger(entry.integer());
    return DumpString(entry.string_bytes(scratch), compress);
  }
  std::string payload;
  RdbWriter writer(&payload, compress);
  writer.set_place({entry.key(), database});
  if (entry.has_metadata()) entry.metadata()->Serialise(writer);
  if (entry.is_string()) {
    writer.Type(RdbType::kString);
    writer.String(entry.string_bytes(scratch));
  } else {
    const Object& object = *entry.object();
    const ValueType& encoder = EncoderOf(object, reader);
    writer.Type(encoder.RdbTypeOf(object));
    encoder.Serialise(object, writer);
  }
  SealDump(&payload);
  return payload;
}

absl::StatusOr<std::unique_ptr<KeyMetadata>> LoadKeyMetadata(RdbReader& reader,
                                                             const TypeSettings& settings) {
  if (settings.module_values != nullptr) return settings.module_values->LoadKeyMetadata(reader);
  const absl::Status dropped =
      ReadKeyMetadata(reader, [&](MetadataClass of) { return DropMetadataItems(reader, of); });
  if (!dropped.ok()) return dropped;
  return std::unique_ptr<KeyMetadata>();
}

absl::StatusOr<Entry*> LoadEntry(std::string_view key, const DumpedValue& value, UnixMillis expiry,
                                 const TypeSettings& settings, int database) {
  if (value.metadata.empty()) return LoadWithoutMetadata(key, value, expiry, settings, database);
  RdbReader reader(value.metadata);
  reader.set_place({key, database});
  absl::StatusOr<std::unique_ptr<KeyMetadata>> metadata = LoadKeyMetadata(reader, settings);
  if (!metadata.ok()) return metadata.status();
  const absl::StatusOr<Entry*> entry = LoadWithoutMetadata(key, value, expiry, settings, database);
  if (!entry.ok()) return entry;
  return Entry::WithMetadata(*entry, metadata->release());
}

}  // namespace slotmesh::node
