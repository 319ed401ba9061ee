// Reads CLUSTER STAGED <plan> <what> ..., as slot_journal.h writes it.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_COMMAND_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_COMMAND_H_

#include "absl/status/status.h"
#include "node/cluster/migration/staged_moves.h"
#include "node/resp/args.h"

namespace slotmesh::node {

// Carries the command out on `staged`. An error's message is ready for the reply. REQUIRES: at
// least four words.
absl::Status RunStagedCommand(Args words, StagedMoves& staged);
// True if the move that the command names has had data that could not be staged.
bool HasBrokenData(Args words, const StagedMoves& staged);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_COMMAND_H_
