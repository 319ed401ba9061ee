#include "node/engine/shared_changes.h"

#include <utility>

namespace slotmesh::node {

bool IsClusterWide(CommandContext& ctx, const SharedChanges* changes) {
  return changes != nullptr && ctx.engine().config.cluster_wide_changes &&
         (ctx.may_block() || ctx.origin() == RequestOrigin::kExec);
}

void ChangeCluster(CommandContext& ctx, SharedChanges& changes, std::vector<SharedEdit> edits) {
  if (!ctx.may_block() && !ctx.may_wait_in_transaction()) {
    return ctx.reply().Error(
        "ERR With cluster-wide-changes yes, a transaction that uses keys cannot change users or "
        "settings");
  }
  BlockedClients& blocked = ctx.engine().blocked;
  const BlockedClients::Ticket ticket = blocked.Block(ctx.client());
  const bool counts = edits.front().kind == SharedEdit::Kind::kDeleteUser;
  changes.Submit(std::move(edits),
                 [&blocked, ticket, counts](const absl::StatusOr<SharedOutcome>& outcome) {
                   blocked.Complete(ticket, [&](Client& client) {
                     if (!outcome.ok()) return client.reply().Error(outcome.status());
                     counts ? client.reply().Integer(outcome->deleted_users) : client.reply().Ok();
                   });
                 });
}

}  // namespace slotmesh::node
