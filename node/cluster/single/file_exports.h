// Answers SYNC on the single port, which `redis-cli --rdb` sends.
//
// The file has the client's databases under the client's numbers, and its function libraries. All
// owners begin their snapshots at once. This node then joins their parts at the pace of the client.
// The databases of one shard are of one moment. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_FILE_EXPORTS_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_FILE_EXPORTS_H_

#include <cstdint>
#include <map>
#include <memory>

#include "absl/status/status.h"
#include "node/clients/client.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/single/catalog.h"
#include "node/cluster/single/owner_link.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

class FileExports {
 public:
  // Everything here outlives the object.
  struct Dependencies {
    Engine& engine;
    const ClusterState& state;
    const Catalog& catalog;
    OwnerLink::Dependencies links;
  };

  explicit FileExports(Dependencies dependencies);
  ~FileExports();
  FileExports(const FileExports&) = delete;
  FileExports& operator=(const FileExports&) = delete;

  // See SinglePort::SendFile.
  void Begin(Client& client);
  // Ends the exports of which an owner has been silent for repl-timeout.
  void Tick();
  bool empty() const { return exports_.empty(); }
  // The memory of the owners' bytes that wait for their clients.
  uint64_t buffer_bytes() const { return buffer_bytes_; }

 private:
  class Export;

  absl::Status AskOwners(const Client& client, Export& file) const;

  const Dependencies deps_;
  uint64_t buffer_bytes_ = 0;
  std::map<uint64_t, std::unique_ptr<Export>> exports_;  // By client id.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_FILE_EXPORTS_H_
