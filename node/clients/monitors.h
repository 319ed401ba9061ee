// MONITOR: clients that are shown every command.
//
// A monitor on the single port sees the commands of that port's clients on all nodes, and a tenant
// sees only its own. Any other monitor sees all that runs on its node.
//
// Engine thread only. Clients are borrowed: Forget() before one dies. Costs a branch a command
// while there are none.
#ifndef SLOTMESH_NODE_CLIENTS_MONITORS_H_
#define SLOTMESH_NODE_CLIENTS_MONITORS_H_

#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

#include "node/clients/client.h"
#include "node/clients/pushes.h"
#include "node/resp/args.h"

namespace slotmesh::node {

class Monitors {
 public:
  explicit Monitors(Pushes& pushes) : pushes_(pushes) {}

  // REQUIRES: the client is none yet.
  void Add(Client& client);
  void Forget(Client& client);
  bool empty() const { return clients_.empty() && remote_ == nullptr; }
  bool has_single_port_client() const;

  // Sends a line to the nodes that have monitors on their single ports. Null while there are none.
  using Remote = std::function<void(std::string_view tenant, std::string_view line)>;
  void set_remote(Remote remote) { remote_ = std::move(remote); }

  // Who runs a command, as a line shows it.
  struct Source {
    const Client& client;
    std::string_view address;  // "ip:port", "unix:path", "lua".
  };
  // "+seconds.micros [db address] "word" "word" ..." to each.
  void Show(int64_t wall_micros, const Source& source, const Command& command, Args words);
  // Shows a line that another node has sent.
  void ShowRemote(std::string_view tenant, std::string_view line);

 private:
  Pushes& pushes_;
  std::vector<Client*> clients_;
  Remote remote_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLIENTS_MONITORS_H_
