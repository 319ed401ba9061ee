// Clients without a connection, in whose name modules' inner commands run.
//
// Engine thread, or whoever holds the module lock. Calls nest: each takes a client and gives it
// back clean.
#ifndef SLOTMESH_MODULES_CALL_CLIENTS_H_
#define SLOTMESH_MODULES_CALL_CLIENTS_H_

#include <memory>
#include <utility>
#include <vector>

#include "node/clients/client.h"

namespace slotmesh::modules {

class CallClients {
 public:
  // The caller's until it is given back.
  std::unique_ptr<node::Client> Take() {
    if (free_.empty()) return std::make_unique<node::Client>(0, nullptr);
    std::unique_ptr<node::Client> client = std::move(free_.back());
    free_.pop_back();
    return client;
  }
  void GiveBack(std::unique_ptr<node::Client>&& client);

 private:
  static constexpr size_t kKeptMax = 16;

  std::vector<std::unique_ptr<node::Client>> free_;
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_CALL_CLIENTS_H_
