// Prepares a node's two files at start: nodes.conf, which is text that others may edit, and
// nodes.conf.record, which holds the node's id and log (node_record.h).
//
//   nodes.conf       record   ledger   result
//   text or empty    present  any      The node resumes, and takes address hints from the text.
//   a binary record  any      any      Release 537e48f wrote it. It becomes the record.
//   missing          any      empty    The operator has reset the node. It gets a new id.
//   missing          any      present  Error.
//   empty            missing  empty    A new node.
//   text             missing  empty    Error: the file is from Redis or Valkey.
//   text or empty    missing  present  Error: the record is lost.
//
// A crash between any two disk operations leaves a row that leads to the same node. An error
// changes no file. The caller must hold the lock on the ledger's folder.
#ifndef SLOTMESH_NODE_CLUSTER_DRIVER_NODES_CONF_START_H_
#define SLOTMESH_NODE_CLUSTER_DRIVER_NODES_CONF_START_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/cluster/driver/nodes_conf_text.h"
#include "slots/ledger/log_disk.h"

namespace slotmesh::node {

// The name or path of the record that belongs to a cluster-config-file.
inline std::string RecordFileOf(const std::string& nodes_conf) { return nodes_conf + ".record"; }

// The content of nodes.conf after the preparation.
struct NodesConfAtStart {
  std::string text;
  ListedNodes nodes;
  std::vector<std::string> notes;     // Log lines of level notice.
  std::vector<std::string> warnings;  // Log lines of level warning.
};

// `name` is the cluster-config-file in `folder`. An error's message names the next step.
absl::StatusOr<NodesConfAtStart> PrepareNodesConf(ledger::LogDisk& folder, const std::string& name,
                                                  bool has_ledger);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_DRIVER_NODES_CONF_START_H_
