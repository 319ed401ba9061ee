#include "admin/cli/change/joiner.h"

#include "admin/cli/change/locked_joiner.h"
#include "admin/session/session.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

absl::StatusOr<Joiner> ReadyJoiner(const Invocation& cli, const ClusterClient& cluster,
                                   const std::string& address, const wire::Node* replica_of,
                                   bool accept_data_loss) {
  Joiner joiner;
  joiner.request.set_accept_data_loss(accept_data_loss);
  if (replica_of != nullptr) {
    RETURN_IF_ERROR(CheckCanReplicate(cluster.entry(), address, *replica_of, cli.connect));
    joiner.request.set_replica_of(replica_of->id());
  }
  // The request names no node yet. Its refusal must come before the node loses its keys.
  if (accept_data_loss) {
    absl::Status tried = DryRun().Rehearse(cluster.entry(), joiner.request);
    if (absl::IsPermissionDenied(tried)) return tried;
  }
  uint64_t keys = 0;
  const absl::Status ready = PrepareJoiner(address, cli.connect, cluster.status(), accept_data_loss,
                                           cli.dry_run ? &keys : nullptr);
  if (!absl::IsUnauthenticated(ready)) RETURN_IF_ERROR(ready);
  if (keys > 0)
    joiner.rehearsed.steps.push_back(StrCat("remove ", Counted(keys, "key"), " from ", address));
  ASSIGN_OR_RETURN(*joiner.request.mutable_node(),
                   ready.ok()
                       ? LocateForJoin(address, cli.connect, &joiner.id)
                       : LocateLockedJoiner(cli, cluster.status(), address, ready, &joiner.id));
  if (cli.dry_run) RETURN_IF_ERROR(joiner.rehearsed.Rehearse(cluster.entry(), joiner.request));
  return joiner;
}

}  // namespace slotmesh::admin
