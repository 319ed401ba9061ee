#include "node/cluster/control/config_questions.h"

#include "slots/encoding.h"

namespace slotmesh::node {
namespace {

constexpr uint8_t kConfigMessageVersion = 1;

}  // namespace

std::string Encode(const ConfigMessage& message) {
  const slots::MapVersion& version = message.version;
  slots::Writer writer;
  writer(kConfigMessageVersion, version.log, version.generation, version.sequence, message.base,
         message.digest, message.whole, message.changes);
  return writer.Take();
}

absl::StatusOr<ConfigMessage> DecodeConfigMessage(std::string_view bytes) {
  slots::Reader reader(bytes);
  uint8_t format = 0;
  ConfigMessage message;
  slots::MapVersion& version = message.version;
  reader(format, version.log, version.generation, version.sequence, message.base, message.digest,
         message.whole);
  if (format != kConfigMessageVersion) reader.Fail("its version is unknown");
  const uint64_t count = reader.GetVarint();
  if (count > slots::kWireListMax) reader.Fail("it has too many changes");
  for (uint64_t i = 0; i < count && reader.ok(); ++i) {
    message.changes.emplace_back(reader.GetBlob(bytes.size()));
  }
  absl::Status status = reader.Finish("message about the shared configuration");
  if (!status.ok()) return status;
  return message;
}

}  // namespace slotmesh::node
