#include "admin/import/source_map.h"

#include <utility>

#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// A slot that has just moved on again and again.
constexpr int kHopsMax = 5;

}  // namespace

absl::StatusOr<SourceMap::Word> SourceMap::Ask(const HostPort& server) const {
  ASSIGN_OR_RETURN(RespClient client, open_(server));
  ASSIGN_OR_RETURN(const Layout layout, ReadLayout(server, client, LayoutRights::kApplication));
  Word word{.routes = Routes(layout)};
  for (const HostPort& primary : word.routes.primaries) word.primaries.push_back(ToText(primary));
  const auto detailed = ReadLayout(server, client, LayoutRights::kOperator);
  if (absl::IsUnavailable(detailed.status()) || absl::IsDeadlineExceeded(detailed.status()))
    return detailed.status();
  if (detailed.ok()) word.leaving = detailed->self.leaving;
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
