// The cluster's files in a node's directory: the ledger, the function libraries, the node's record,
// the secret of the bus, the shared configuration, and nodes.conf.
//
// The object holds the locks on the folders. The control thread uses queue(). Any thread may use
// nodes_conf() and Hints().
#ifndef SLOTMESH_NODE_CLUSTER_DRIVER_NODE_DIRECTORY_H_
#define SLOTMESH_NODE_CLUSTER_DRIVER_NODE_DIRECTORY_H_

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/cluster/control/agreed_secret.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/control_node.h"
#include "node/cluster/control/node_record.h"
#include "node/cluster/driver/nodes_conf_writer.h"
#include "slots/base/log.h"
#include "slots/ledger/log_disk.h"
#include "slots/ledger/storage.h"

namespace slotmesh::node {

class NodeDirectory {
 public:
  struct Options {
    std::string node_file;       // cluster-config-file.
    bool stores_secret = false;  // False if cluster-secret is configured.
    bool tls_first = false;      // tls-cluster.
  };

  // Borrows `log`. An error's message is ready for the log.
  static absl::StatusOr<std::unique_ptr<NodeDirectory>> Open(const Options& options, Log& log);

  // The shared configuration that a node with this cluster-config-file has stored. Needs no lock.
  // Empty if it cannot be read, which Open() and ControlNode then report.
  static std::shared_ptr<const SharedConfig> PeekAtConfig(const std::string& node_file);

  // Call once. The caller adds Files::make_secret.
  ControlNode::Files MakeFiles();
  DiskQueue& queue() { return queue_; }
  std::string ledger_folder() const { return ledger_disk_->name(); }
  NodesConfWriter& nodes_conf() { return *writer_; }
  // Adds the host names of the members that nodes.conf did not list. Call it before Hints.
  void AddHostnames(const slots::SlotMap& map);
  // The addresses and host names that the files held at start, and the words of cluster-seeds.
  std::vector<AddressHint> Hints(const std::vector<std::string>& seeds) const;

 private:
  explicit NodeDirectory(Options options) : options_(std::move(options)) {}
  absl::Status OpenNodesConf(const Options& options, Log& log);

  const Options options_;
  DiskQueue queue_;
  std::unique_ptr<ledger::LogDisk> ledger_disk_;
  std::unique_ptr<ledger::FileStorage> storage_;
  std::unique_ptr<ledger::LogDisk> library_disk_;
  std::unique_ptr<ledger::LogDisk> private_disk_;  // Its files are for their owner alone.
  std::unique_ptr<ledger::LogDisk> record_disk_;
  std::unique_ptr<NodeFile> record_;
  std::unique_ptr<SecretFile> secret_;
  std::unique_ptr<ledger::LogDisk> conf_disk_;
  std::unique_ptr<NodesConfWriter> writer_;  // Ends before the locks are released.
  ListedNodes listed_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_DRIVER_NODE_DIRECTORY_H_
