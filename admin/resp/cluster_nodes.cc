#include "admin/resp/cluster_nodes.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace slotmesh::admin {
namespace {

constexpr size_t kWordsBeforeSlots = 8;

struct ListedNode {
  std::string id;
  HostPort address;  // A port that is not known is 0.
  uint16_t bus_port = 0;
  bool is_self = false;
  std::string flags;    // Without "myself". A healthy node has only its role.
  std::string primary;  // The id of a replica's primary.
  slots::SlotSet slots;
  std::map<slots::Slot, std::string> leaving;  // With the target's id.
};

uint16_t PortOrZero(absl::string_view text) {
  uint32_t port = 0;
  return absl::SimpleAtoi(text, &port) && port <= UINT16_MAX ? port : 0;
}

// The words are: id, ip:port@bus,hostname, flags, primary, four others, and the slots.
ListedNode ParseListedNode(const std::vector<std::string>& words, const std::string& asked_host) {
  using Halves = std::pair<std::string, std::string>;
  const Halves ports = absl::StrSplit(words[1].substr(0, words[1].find(',')), '@');
  const size_t colon = ports.first.rfind(':');
  ListedNode node{.id = words[0],
                  .address = {colon == 0 ? asked_host : ports.first.substr(0, colon),
                              PortOrZero(ports.first.substr(colon + 1))},
                  .bus_port = PortOrZero(ports.second),
                  .is_self = absl::StrContains(words[2], "myself"),
                  .flags = std::string(absl::StripPrefix(words[2], "myself,")),
                  .primary = words[3]};
  for (size_t i = kWordsBeforeSlots; i < words.size(); ++i) {
    if (!words[i].starts_with('[')) {
      node.slots |= slots::SlotSet::Parse(words[i]).value_or(slots::SlotSet());
      continue;
    }
    const Halves move = absl::StrSplit(words[i].substr(1, words[i].size() - 2), "->-");
    uint32_t slot = 0;
    if (absl::SimpleAtoi(move.first, &slot) && slot < slots::kSlotCount)
      node.leaving[static_cast<slots::Slot>(slot)] = move.second;
  }
  return node;
}

Layout::Self DescribeSelf(const ListedNode& own, const std::vector<ListedNode>& nodes) {
  Layout::Self self{.id = own.id, .bus_port = own.bus_port, .slots = own.slots};
  self.replicas = std::ranges::count(nodes, own.id, &ListedNode::primary);
  for (const auto& [slot, id] : own.leaving) {
    const auto target = std::ranges::find(nodes, id, &ListedNode::id);
    if (target != nodes.end() && target->address.port != 0) self.leaving[slot] = target->address;
  }
  return self;
}

}  // namespace

Layout ParseClusterNodes(const std::string& text, const std::string& asked_host) {
  std::vector<ListedNode> nodes;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    if (words.size() >= kWordsBeforeSlots) nodes.push_back(ParseListedNode(words, asked_host));
  }
  Layout layout{{.clustered = true}};
  for (const ListedNode& node : nodes) {
    layout.members.push_back(node.id);
    if (node.is_self) layout.self = DescribeSelf(node, nodes);
    if (node.flags != "master" && node.slots.empty()) continue;
    layout.shards.push_back({.slots = node.slots, .primary = node.address});
    for (const ListedNode& other : nodes) {
      if (other.primary == node.id && other.flags == "slave")
        layout.shards.back().replicas.push_back(other.address);
    }
  }
  return layout;
}

}  // namespace slotmesh::admin
