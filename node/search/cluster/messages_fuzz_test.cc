// No bytes from a peer crash the decoder, and a decoded frame encodes to the same bytes.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "node/search/cluster/messages.h"
#include "slots/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace search = slotmesh::node::search;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::optional<search::Frame> frame = search::DecodeFrame(input);
  CHECK(!frame || search::EncodeFrame(*frame) == input);
  return 0;
}
