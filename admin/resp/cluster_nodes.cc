#include "admin/resp/cluster_nodes.h"

#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace slotmesh::admin {
namespace {

constexpr size_t kWordsBeforeSlots = 8;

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
                  .is_healthy_primary = absl::StripPrefix(words[2], "myself,") == "master",
                  .primary = words[3] == "-" ? "" : words[3]};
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

}  // namespace

std::vector<ListedNode> ParseClusterNodes(const std::string& text, const std::string& asked_host) {
  std::vector<ListedNode> nodes;
  bool has_myself = false;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    if (words.size() < kWordsBeforeSlots) continue;
    const bool myself = absl::StrContains(words[2], "myself");
    nodes.insert(myself ? nodes.begin() : nodes.end(), ParseListedNode(words, asked_host));
    has_myself = has_myself || myself;
  }
  if (!has_myself) nodes.clear();
  return nodes;
}

}  // namespace slotmesh::admin
