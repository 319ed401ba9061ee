// No bytes from a peer crash the decoder or an exchange with pending requests. A decoded frame
// encodes to bytes that mean the same.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "node/cluster/all_nodes/exchange.h"
#include "node/cluster/all_nodes/frames.h"
#include "node/cluster/all_nodes/testing/test_network.h"
#include "slots/base/check.h"

namespace slotmesh::node::all_nodes {
namespace {

void CheckRoundTrip(std::string_view input) {
  const auto frame = Decode(input);
  if (!frame.has_value()) return;
  const std::string bytes = Encode(*frame);
  CHECK(IsUrgentFrame(bytes) == IsUrgentFrame(input));
  const auto again = Decode(bytes);
  CHECK(again.has_value() && Encode(*again) == bytes);
}

void CheckThatWaitsEndOnce(std::string_view input) {
  Wire wire;
  wire.members.insert(IdOf(2));
  TestNetwork network(wire, 1, /*boot=*/1);
  Exchange exchange(network, /*boot=*/1);
  int ended = 0;
  exchange.Await(exchange.Call(Topic::kInfo, {}), [&](const AllNodes::Answers&) { ++ended; });
  exchange.AwaitMapKnown({}, [&] { ++ended; });
  for (int i = 0; i < 2; ++i) exchange.OnFrame({IdOf(2), 1}, input);
  wire.dead = wire.members;
  exchange.Poll();
  CHECK_EQ(ended, 2);
  for (const Wire::Frame& sent : wire.frames) CHECK(Decode(sent.bytes).has_value());
}

}  // namespace
}  // namespace slotmesh::node::all_nodes

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  slotmesh::node::all_nodes::CheckRoundTrip(input);
  slotmesh::node::all_nodes::CheckThatWaitsEndOnce(input);
  return 0;
}
