// No bytes crash the decoder, and each frame has one encoding.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "node/cluster/control/detour_frame.h"
#include "slots/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace node = slotmesh::node;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto frame = node::DecodeDetourFrame(bytes); frame.ok()) {
    CHECK(node::Encode(*frame) == bytes);
  }
  return 0;
}
