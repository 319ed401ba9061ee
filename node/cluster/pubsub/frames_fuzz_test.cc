// Whatever a peer sends is read or refused; what was read means the same when it is sent on.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "node/cluster/pubsub/frames.h"
#include "node/cluster/pubsub/peer_frames.h"
#include "slots/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  size_t delivered_bytes = 0;
  slotmesh::node::PeerFrames({}, {}).Receive(
      {}, input, [&](std::string_view one) { delivered_bytes += std::string(one).size(); });
  CHECK(delivered_bytes <= size);

  const auto frame = slotmesh::node::DecodePubSub(input);
  if (!frame.has_value()) return 0;
  const std::string bytes = slotmesh::node::EncodePubSub(*frame);
  const auto again = slotmesh::node::DecodePubSub(bytes);
  CHECK(again.has_value());
  CHECK(slotmesh::node::EncodePubSub(*again) == bytes);
  return 0;
}
