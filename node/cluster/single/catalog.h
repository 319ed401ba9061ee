// Finds the whole databases of the cluster by the names that clients know.
//
// An index over the ledger's records, which follows the picture of ClusterState. A look-up costs
// two searches in small ordered maps. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_CATALOG_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_CATALOG_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "node/clients/client.h"
#include "node/cluster/serving/cluster_state.h"

namespace slotmesh::node {

class Catalog {
 public:
  using Namespace = std::map<int, slots::Slot>;  // The databases of one user, by number.

  explicit Catalog(const ClusterState& state) : state_(state) {}

  // See SinglePort::Resolve.
  void Resolve(Client& client) {
    Follow();
    if (client.single.resolved_version != version_) ResolveAgain(client);
  }
  // Rises with each change of the databases or of the users' namespaces.
  uint64_t version() {
    Follow();
    return version_;
  }
  // The databases that a resolved client sees. Valid until the next Resolve().
  const Namespace& NamespaceOf(const Client& client) const;
  std::optional<slots::Slot> Find(const Client& client, int number) const;
  // Falls back to the client's lowest database, on whose shard a missing one would be created.
  std::optional<slots::Slot> FindOrLowest(const Client& client, int number) const;

  // False while this node may lack databases that others have long had: after a restart, and while
  // it is cut off. A database that is missing then may still exist.
  bool IsCurrent() const;

 private:
  void Follow() {
    if (state_.picture().decided != view_) [[unlikely]]
      Rebuild();
  }
  void Rebuild();
  void ResolveAgain(Client& client) const;

  const ClusterState& state_;
  std::shared_ptr<const ledger::View> view_;
  // By user. Only a user with an entry here has databases apart from the shared ones.
  std::map<std::string, Namespace, std::less<>> namespaces_;
  const Namespace empty_;
  uint64_t version_ = 1;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_CATALOG_H_
