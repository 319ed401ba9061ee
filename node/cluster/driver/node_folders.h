// Where a node keeps what belongs to its cluster-config-file: the ledger, and the texts of function
// libraries.
//
// Several nodes may share a directory if each has a cluster-config-file of its own. So the folders
// are named after that file (`nodes-7001.conf.ledger`), but for `nodes.conf`, which has `ledger`
// and `functions`. Earlier versions used these two whatever the file was called: a node that they
// started goes on with them.
#ifndef SLOTMESH_NODE_CLUSTER_DRIVER_NODE_FOLDERS_H_
#define SLOTMESH_NODE_CLUSTER_DRIVER_NODE_FOLDERS_H_

#include <string>

namespace slotmesh::node {

struct NodeFolders {
  std::string ledger;
  std::string libraries;

  friend bool operator==(const NodeFolders&, const NodeFolders&) = default;
};

// Reads files of the working directory and changes none.
NodeFolders FindNodeFolders(const std::string& node_file);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_DRIVER_NODE_FOLDERS_H_
