// No bytes crash the readers of the shared configuration's file, messages and changes.
#include <cstdint>
#include <string>
#include <string_view>

#include "gossip/sim/disk.h"
#include "node/cluster/control/config_file.h"
#include "node/cluster/control/config_questions.h"
#include "slots/base/check.h"
#include "slots/encoding.h"
#include "slots/ledger/testing/log_disk_sim.h"

namespace slotmesh::node {
namespace {

void OpenAsConfigFile(std::string_view bytes) {
  sim::SimDisk disk{sim::Random(1)};
  ledger::SimLogDisk folder(disk);
  CHECK(disk.Append("file", bytes).ok());
  const auto file = ConfigFile::Open(folder, "file");
  if (!file.ok()) return;
  const SharedConfig before = *(*file)->config();
  CHECK((*file)->Replace(before, {}).ok());
  const auto again = ConfigFile::Open(folder, "file");
  CHECK(again.ok() && (*again)->config()->AsChange() == before.AsChange());
}

// Mutations rarely keep a checksum right, so this gives each frame a new one.
std::string WithRepairedChecksums(std::string_view bytes) {
  slots::Reader reader(bytes);
  std::string repaired;
  while (reader.ok() && reader.left() > 0) {
    const std::string_view frame = reader.GetRaw(reader.GetFixed32());
    reader.GetFixed32();
    slots::Writer length;
    length.PutFixed32(static_cast<uint32_t>(frame.size()));
    slots::Writer checksum;
    checksum.PutFixed32(static_cast<uint32_t>(slots::Checksum(frame)));
    repaired.append(length.bytes()).append(frame).append(checksum.bytes());
  }
  return repaired;
}

void ReadAsConfig(std::string_view bytes) {
  OpenAsConfigFile(bytes);
  OpenAsConfigFile(WithRepairedChecksums(bytes));
  const absl::StatusOr<ConfigMessage> message = DecodeConfigMessage(bytes);
  if (!message.ok()) return;
  CHECK(Encode(*message) == bytes);
  for (const std::string& encoded : message->changes) {
    const absl::StatusOr<ConfigChange> change = DecodeConfigChange(encoded);
    CHECK(!change.ok() || Encode(*change) == encoded);
  }
}

}  // namespace
}  // namespace slotmesh::node

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  slotmesh::node::ReadAsConfig({reinterpret_cast<const char*>(data), size});
  return 0;
}
