// The file in which a node keeps the newest committed view of its cluster. It lies beside the
// node's file and outside the ledger's folder, so it survives the loss of that folder.
//
// The content is the view's encoding (slots/ledger/map_codec.h), with its version and checksum. A
// crash during SaveView leaves the old or the new content. Both functions block.
#ifndef SLOTMESH_NODE_CLUSTER_DRIVER_VIEW_FILE_H_
#define SLOTMESH_NODE_CLUSTER_DRIVER_VIEW_FILE_H_

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "slots/ledger/log_disk.h"
#include "slots/ledger/view.h"

namespace slotmesh::node {

// Null if the file does not exist. An error names the file.
absl::StatusOr<std::shared_ptr<const ledger::View>> LoadView(ledger::LogDisk& folder,
                                                             const std::string& name);
// The view is durable if the result is OK.
absl::Status SaveView(ledger::LogDisk& folder, const std::string& name, const ledger::View& view);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_DRIVER_VIEW_FILE_H_
