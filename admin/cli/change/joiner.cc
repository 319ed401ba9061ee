#include "admin/cli/change/joiner.h"

#include "admin/cli/change/locked_joiner.h"
#include "admin/session/choose.h"
#include "admin/session/session.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

namespace {

absl::StatusOr<wire::Address> EmptyAndLocate(const Invocation& cli, const ClusterClient& cluster,
                                             const std::string& address, DryRun* rehearsed) {
  uint64_t keys = 0;
  const absl::Status ready =
      PrepareJoiner(address, cli.connect, cluster.status(), cli.accepted.Has(Loss::kNodeKeys),
                    cli.dry_run ? &keys : nullptr);
  if (!absl::IsUnauthenticated(ready)) RETURN_IF_ERROR(ready);
  if (keys > 0)
    rehearsed->steps.push_back(StrCat("remove ", Counted(keys, "key"), " from ", address));
  return ready.ok() ? LocateForJoin(address, cli.connect)
                    : LocateLockedJoiner(cli, cluster.status(), address, ready);
}

}  // namespace

absl::StatusOr<Joiner> ReadyJoiner(const Invocation& cli, const ClusterClient& cluster,
                                   const std::string& address, const wire::Node* replica_of,
                                   const std::string& replaces) {
  Joiner joiner;
  SetConsent(cli.accepted, &joiner.request);
  if (replica_of != nullptr) {
    RETURN_IF_ERROR(CheckCanReplicate(cluster.entry(), address, *replica_of, cli.connect));
    joiner.request.set_replica_of(replica_of->id());
  }
  // The request names no node yet. Its refusal must come before the node loses its keys.
  if (cli.accepted.Has(Loss::kNodeKeys)) {
    absl::Status tried = DryRun().Rehearse(cluster.entry(), joiner.request);
    if (absl::IsPermissionDenied(tried)) return tried;
  }
  ASSIGN_OR_RETURN(*joiner.request.mutable_node(),
                   EmptyAndLocate(cli, cluster, address, &joiner.rehearsed));
  if (!cli.dry_run) return joiner;
  // The caller refuses a member that is to replace itself.
  if (replaces != joiner.request.node().id()) joiner.request.set_replaces(replaces);
  RETURN_IF_ERROR(joiner.rehearsed.Rehearse(cluster.entry(), joiner.request));
  return joiner;
}

absl::Status ReadyJoiners(const Invocation& cli, const ClusterClient& cluster,
                          const std::vector<std::string>& addresses, wire::AddNodesRequest* request,
                          DryRun* rehearsed) {
  // The request names no node yet. Its refusal must come before any node loses its keys.
  const absl::Status tried = DryRun().Rehearse(cluster.entry(), wire::AddNodesRequest());
  if (absl::IsUnimplemented(tried))
    return absl::FailedPreconditionError(
        "the member runs an older release, which adds only single nodes and knows no --replicas");
  RETURN_IF_ERROR(tried);
  const std::vector<const wire::Node*> primaries = cluster.Members(OwnsData);
  for (const std::string& address : addresses) {
    if (request->replicas() > 0 && !primaries.empty())
      RETURN_IF_ERROR(CheckCanReplicate(cluster.entry(), address, *primaries.front(), cli.connect));
    ASSIGN_OR_RETURN(*request->add_nodes(), EmptyAndLocate(cli, cluster, address, rehearsed));
  }
  return cli.dry_run ? rehearsed->Rehearse(cluster.entry(), *request) : absl::OkStatus();
}

}  // namespace slotmesh::admin
