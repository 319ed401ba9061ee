// One word of the directive `cluster-seeds`: `host:port` or `host:port@busport`.
//
// The host is a name, an IPv4 address, or an IPv6 address in brackets. Pure functions.
#ifndef SLOTMESH_NODE_CONFIG_SEED_ADDRESS_H_
#define SLOTMESH_NODE_CONFIG_SEED_ADDRESS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace slotmesh::node {

inline constexpr int64_t kPortMax = 65535;
inline constexpr size_t kSeedsMax = 256;
// The bus port is the client port plus this, unless it is set.
inline constexpr int kSeedBusPortOffset = 10000;

struct SeedAddress {
  std::string host;  // Without brackets.
  uint16_t bus_port = 0;

  friend bool operator==(const SeedAddress&, const SeedAddress&) = default;
};

// The host without brackets. Absent if `text` is neither a name nor an address.
std::optional<std::string> ParseHost(std::string_view text);

// The message of an error quotes the word and states the expected form.
absl::StatusOr<SeedAddress> ParseSeedAddress(std::string_view word);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CONFIG_SEED_ADDRESS_H_
