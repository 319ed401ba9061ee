// Checks for what equal keys do not show: a stale source, replicas that lack the copy, and data
// that a port does not serve.
//
// Calls block. They pass over a server that does not answer, or that denies a command.
#ifndef SLOTMESH_ADMIN_IMPORT_SIDE_CHECKS_H_
#define SLOTMESH_ADMIN_IMPORT_SIDE_CHECKS_H_

#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "admin/import/copy_side.h"
#include "admin/import/side_reader.h"

namespace slotmesh::admin {

// FAILED_PRECONDITION if the source is a replica without a link to its primary.
absl::Status CheckSourceLink(const CopySide& source);

// Waits a few seconds for the replicas to acknowledge all writes so far, and returns a sentence for
// each shard in which one does not. On a single port, it writes a temporary key to `databases`.
std::vector<std::string> AwaitReplicas(const CopySide& destination, const std::set<int>& databases,
                                       const ReadEnvironment& environment);

// True if the side is the ordinary port of a cluster that has keys in whole databases.
bool OmitsWholeDatabases(const CopySide& side);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SIDE_CHECKS_H_
