// Any bytes are decoded or refused, and a decoded state survives another round.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "node/cluster/single/frames.h"
#include "slots/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace node = slotmesh::node;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const std::optional<node::RelayHead> head = node::DecodeRelayHead(bytes)) {
    CHECK(head->number >= 0 && head->wait_ms >= 0);
  }
  if (const std::optional<node::RelayedState> state = node::DecodeRelayedState(bytes)) {
    CHECK(node::DecodeRelayedState(node::EncodeRelayedState(*state)) == state);
  }
  return 0;
}
