// CLUSTER STAGED: what files and a primary's stream say of slots that are on their way to this
// node's shard, or from it (migration/slot_journal.h). Nobody else may say it.
#include "node/cluster/commands/cluster_family.h"
#include "node/cluster/migration/staged_command.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"

namespace slotmesh::node::cluster_commands {

void Staged(CommandContext& ctx, Args args) {
  const ClusterFamily& family = ctx.family<ClusterFamily>();
  if (StateOrRefuse(ctx) == nullptr) return;
  const bool from_journal =
      ctx.origin() == RequestOrigin::kAof || ctx.origin() == RequestOrigin::kReplication;
  if (!from_journal || family.staged == nullptr) {
    return ctx.reply().Error(
        "ERR CLUSTER STAGED is for append-only files and the stream of a primary only");
  }
  ctx.MarkChanged();
  const absl::Status status = RunStagedCommand(args, *family.staged);
  if (!status.ok()) return ctx.reply().Error(ToStd(status.message()));
  // A replica that cannot load the values, as without their module, must not confirm the move.
  if (ctx.origin() == RequestOrigin::kReplication && HasBrokenData(args, *family.staged)) {
    return ctx.reply().Error(errors::kBadDataFormat);
  }
  ctx.reply().Ok();
}

}  // namespace slotmesh::node::cluster_commands
