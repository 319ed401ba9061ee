// Any bytes as nodes.conf. The addresses that the parser accepts survive a write and a second read.
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "node/cluster/driver/nodes_conf_text.h"
#include "slots/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace slotmesh;  // NOLINT: a program of one function.
  const absl::StatusOr<node::ParsedNodesConf> parsed =
      node::ParseNodesConf(std::string_view(reinterpret_cast<const char*>(data), size));
  if (!parsed.ok()) return 0;
  CHECK_LE(parsed->problems.size(), node::kLineProblemsMax);
  if (parsed->nodes.empty()) return 0;
  slots::SlotMapData members;
  for (const auto& [id, address] : parsed->nodes) members.nodes.push_back({.id = id});
  const auto& [id, address] = *parsed->nodes.begin();
  const slots::NodeInfo self{.id = id,
                             .ip = address.ip,
                             .hostname = address.hostname,
                             .port = address.port,
                             .bus_port = address.bus_port};
  const auto map = slots::SlotMap::Build(std::move(members));
  CHECK(map.ok());
  const absl::StatusOr<node::ParsedNodesConf> again = node::ParseNodesConf(
      node::FormatNodesConf({.self = self, .map = **map, .addresses = &parsed->nodes}));
  CHECK(again.ok() && again->problems.empty() && again->nodes == parsed->nodes);
  return 0;
}
