// The clients of one engine: CLIENT LIST, CLIENT KILL, INFO and the timer walk them.
//
// Engine thread only. Borrows clients: Remove() before one dies. Order of visiting is by id.
#ifndef SLOTMESH_NODE_CLIENTS_CLIENT_TABLE_H_
#define SLOTMESH_NODE_CLIENTS_CLIENT_TABLE_H_

#include <cstdint>
#include <map>

#include "absl/functional/function_ref.h"
#include "node/clients/client.h"

namespace slotmesh::node {

class ClientTable {
 public:
  uint64_t NextId() { return ++last_id_; }
  // Clients of the single port count from a random base, so that their ids differ between nodes.
  uint64_t NextSinglePortId() { return single_port_base_ + NextId(); }
  void set_single_port_base(uint64_t base) { single_port_base_ = base; }

  // A proxy client is not a connection, so only FindAny() finds it.
  void Add(Client& client) { TableOf(client).emplace(client.id(), &client); }
  void Remove(const Client& client) { TableOf(client).erase(client.id()); }

  // Null if there is none.
  Client* Find(uint64_t id) const {
    const auto found = clients_.find(id);
    return found == clients_.end() ? nullptr : found->second;
  }
  Client* FindAny(uint64_t id) const {
    const auto found = proxies_.find(id);
    return found == proxies_.end() ? Find(id) : found->second;
  }
  // `visit` may close clients (they stay in the table until the turn's end) but not add or remove
  // them.
  void ForEach(absl::FunctionRef<void(Client&)> visit) const {
    for (const auto& [id, client] : clients_) visit(*client);
  }
  // At most `count` clients whose ids are at least `first`.
  void ForEachFrom(uint64_t first, size_t count, absl::FunctionRef<void(Client&)> visit) const {
    for (auto at = clients_.lower_bound(first); at != clients_.end() && count > 0; ++at, --count) {
      visit(*at->second);
    }
  }
  size_t size() const { return clients_.size(); }

 private:
  using Clients = std::map<uint64_t, Client*>;

  Clients& TableOf(const Client& client) { return client.single.is_proxy ? proxies_ : clients_; }

  uint64_t last_id_ = 0;
  uint64_t single_port_base_ = 0;
  Clients clients_;
  Clients proxies_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLIENTS_CLIENT_TABLE_H_
