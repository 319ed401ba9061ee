#include "admin/import/source_map.h"

#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

namespace slotmesh::admin {
namespace {

// A slot that has just moved on again and again.
constexpr int kHopsMax = 5;

// The slots in "[93->-ID]" behind the line of CLUSTER NODES that says "myself", with the addresses
// of those ids.
std::vector<std::pair<slots::Slot, HostPort>> LeavingSlots(const std::string& cluster_nodes,
                                                           const HostPort& asked) {
  std::map<std::string, HostPort> nodes;
  std::vector<std::pair<uint32_t, std::string>> leaving;
  for (const std::string& line : std::vector<std::string>(absl::StrSplit(cluster_nodes, '\n'))) {
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    if (words.size() < 8) continue;
    std::string address = words[1].substr(0, words[1].find('@'));
    if (absl::StartsWith(address, ":")) address.insert(0, asked.host);
    if (const auto parsed = ParseHostPort(address); parsed.ok()) nodes[words[0]] = *parsed;
    if (!absl::StrContains(words[2], "myself")) continue;
    for (size_t i = 8; i < words.size(); ++i) {
      const std::pair<std::string, std::string> parts = absl::StrSplit(words[i], "->-");
      uint32_t slot = 0;
      if (!absl::StartsWith(parts.first, "[") || parts.second.empty()) continue;
      if (!absl::SimpleAtoi(parts.first.substr(1), &slot) || slot >= slots::kSlotCount) continue;
      leaving.emplace_back(slot, parts.second.substr(0, parts.second.find(']')));
    }
  }
  std::vector<std::pair<slots::Slot, HostPort>> found;
  for (const auto& [slot, id] : leaving) {
    if (nodes.contains(id)) found.emplace_back(static_cast<slots::Slot>(slot), nodes[id]);
  }
  return found;
}

}  // namespace

absl::StatusOr<SourceMap::Word> SourceMap::Ask(const HostPort& server) const {
  absl::StatusOr<RespClient> client = open_(server);
  if (!client.ok()) return client.status();
  absl::StatusOr<Routes> routes = ReadRoutes(*client, server);
  if (!routes.ok()) return routes.status();
  Word word{.routes = *std::move(routes)};
  for (const HostPort& primary : word.routes.primaries) word.primaries.push_back(ToText(primary));
  const absl::StatusOr<node::ReplyValue> nodes = client->Ask({"CLUSTER", "NODES"});
  if (!nodes.ok()) return nodes.status();
  if (!nodes->is_error()) word.leaving = LeavingSlots(nodes->text, server);
  return word;
}

// A failover may end during the wait for a silent primary, so the others are then asked again.
absl::Status SourceMap::Refresh(std::set<std::string> silent) {
  const size_t before = silent.size();
  const absl::Status surveyed = Survey(&silent);
  return surveyed.ok() && silent.size() > before ? Survey(&silent) : surveyed;
}

absl::Status SourceMap::Survey(std::set<std::string>* silent) {
  std::vector<HostPort> known = {responder_, seed_};
  for (const auto& [name, shard] : shards_) known.push_back(shard.server);
  known.insert(known.end(), replicas_.begin(), replicas_.end());
  absl::StatusOr<Word> first = absl::UnavailableError("");
  for (const HostPort& server : known) {
    if (silent->contains(ToText(server))) continue;
    first = Ask(server);
    if (first.ok()) {
      responder_ = server;
      break;
    }
    silent->insert(ToText(server));
  }
  if (!first.ok()) return first.status();
  if (!first->routes.replicas.empty()) replicas_ = first->routes.replicas;
  std::map<std::string, Word> words;
  std::map<std::string, HostPort> servers;
  std::vector<HostPort> unasked = first->routes.primaries;
  while (!unasked.empty() && words.size() < slots::kSlotCount) {
    const HostPort server = unasked.back();
    unasked.pop_back();
    if (!servers.emplace(ToText(server), server).second || silent->contains(ToText(server)))
      continue;
    absl::StatusOr<Word> word = Ask(server);
    if (!word.ok()) {  // Its slots are its own until another one says that it has them.
      silent->insert(ToText(server));
      continue;
    }
    for (const HostPort& other : word->routes.primaries) unasked.push_back(other);
    words.emplace(ToText(server), *std::move(word));
  }
  shards_.clear();
  for (int slot = 0; slot < slots::kSlotCount; ++slot) {
    const Word* word = &*first;
    std::string owner;
    for (int hop = 0; hop < kHopsMax && word->routes.owner[slot] != Routes::kNobody; ++hop) {
      const std::string& next = word->primaries[static_cast<size_t>(word->routes.owner[slot])];
      if (next == owner) break;
      owner = next;
      const auto found = words.find(owner);
      if (found == words.end()) break;
      word = &found->second;
    }
    if (!owner.empty()) shards_[owner].slots.Add(static_cast<slots::Slot>(slot));
  }
  for (const auto& [name, word] : words) {
    for (const auto& [slot, server] : word.leaving) {
      servers.emplace(ToText(server), server);
      shards_[ToText(server)].arriving.Add(slot);
    }
  }
  for (auto& [name, shard] : shards_) shard.server = servers.at(name);
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
