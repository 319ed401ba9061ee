// The text of nodes.conf, in the format of Valkey 9: one line for each member, then a `vars` line.
//
//   <id> <ip>:<port>@<bus port>,<hostname>[,<field>=<value>]... <flags> <primary> <ping> <pong>
//       <epoch> <link> <slots>...
//
// The file exists for people and for other tools. The parser reads only ids and addresses, because
// the ledger decides roles and slots. Pure functions.
#ifndef SLOTMESH_NODE_CLUSTER_DRIVER_NODES_CONF_TEXT_H_
#define SLOTMESH_NODE_CLUSTER_DRIVER_NODES_CONF_TEXT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "slots/ids.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

inline constexpr size_t kListedNodesMax = 16384;
inline constexpr size_t kLineProblemsMax = 8;

// The address on a member's line.
struct ListedAddress {
  std::string ip;  // An editor may have put a name here. Valkey leaves it empty if it is unknown.
  uint16_t port = 0;
  uint16_t bus_port = 0;
  std::string hostname;  // May be empty.

  friend bool operator==(const ListedAddress&, const ListedAddress&) = default;
};
using ListedNodes = std::map<slots::NodeId, ListedAddress>;

struct ParsedNodesConf {
  ListedNodes nodes;
  // The first lines that were skipped, each as "line 3: reason".
  std::vector<std::string> problems;
};

// Accepts any line ends, a byte order mark, blank lines and `#` comments. Fails only if `text` is
// binary or UTF-16.
absl::StatusOr<ParsedNodesConf> ParseNodesConf(std::string_view text);

struct NodesConfContent {
  const slots::NodeInfo& self;  // Replaces the addresses that `map` has for this node.
  const slots::SlotMap& map;
  absl::Span<const ledger::OpenedSlot> opened = {};
  absl::Span<const slots::NodeId> failed = {};  // Sorted.
  const ListedNodes* addresses = nullptr;       // Replace those of `map`. May be null.
  bool tls_first = false;  // tls-cluster: the address has the TLS port, and tcp-port is a field.
};

std::string FormatNodesConf(const NodesConfContent& content);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_DRIVER_NODES_CONF_TEXT_H_
