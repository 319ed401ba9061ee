#include "node/clients/watch_table.h"

namespace slotmesh::node {

void WatchTable::Watch(Client& client, int database, std::string_view key, bool expired) {
  ++steps_;
  const auto watched = by_key_.try_emplace(Key(database, std::string(key))).first;
  if (!watched->second.try_emplace(&client, expired).second) return;
  by_client_[&client].push_back(&*watched);
  client.watching = true;
}

void WatchTable::Forget(Client& client) {
  client.single.watches_at_owner = false;
  if (!client.watching) return;
  client.watching = false;
  client.watch_broken = false;
  Drop(client);
}

void WatchTable::Drop(Client& client) {
  const auto found = by_client_.find(&client);
  if (found == by_client_.end()) return;
  for (Keys::value_type* watched : found->second) {
    ++steps_;
    watched->second.erase(&client);
    if (watched->second.empty()) by_key_.erase(by_key_.find(watched->first));
  }
  by_client_.erase(found);
}

void WatchTable::Break(const std::vector<Client*>& clients) {
  for (Client* client : clients) {
    client->watch_broken = true;
    Drop(*client);
  }
}

void WatchTable::TouchSlow(int database, std::string_view key, KeyTest present) {
  const auto found = by_key_.find(Key(database, std::string(key)));
  if (found == by_key_.end()) return;
  std::vector<Client*> broken;
  for (auto& [client, expired] : found->second) {
    ++steps_;
    if (expired && !present(database, key)) {
      expired = false;
    } else {
      broken.push_back(client);
    }
  }
  Break(broken);
}

void WatchTable::TouchAll(int database, KeyTest affected) {
  std::vector<Client*> broken;
  for (const auto& [key, watchers] : by_key_) {
    if (database >= 0 && key.first != database) continue;
    if (!affected(key.first, key.second)) continue;
    for (const auto& [client, expired] : watchers) broken.push_back(client);
  }
  Break(broken);
}

void WatchTable::Replace(int database,
                         absl::FunctionRef<Replacement(std::string_view key)> replacement) {
  std::vector<Client*> broken;
  for (auto& [key, watchers] : by_key_) {
    if (key.first != database) continue;
    const auto [before, after] = replacement(key.second);
    if (before == Presence::kAbsent && after == Presence::kAbsent) continue;
    for (auto& [client, expired] : watchers) {
      const bool was_gone = expired || before == Presence::kAbsent;
      if (was_gone && after != Presence::kLive) {
        expired = after == Presence::kExpired;
      } else {
        broken.push_back(client);
      }
    }
  }
  Break(broken);
}

bool WatchTable::AnyWatchedExpired(Client& client, KeyTest expired) {
  const auto found = by_client_.find(&client);
  if (found == by_client_.end()) return false;
  for (const Keys::value_type* watched : found->second) {
    ++steps_;
    const auto& [key, watchers] = *watched;
    if (watchers.at(&client)) continue;
    // The test may remove the key, which frees the client's watches and their names.
    if (expired(key.first, std::string(key.second)) || client.watch_broken) return true;
  }
  return false;
}

}  // namespace slotmesh::node
