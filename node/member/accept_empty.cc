#include "node/member/accept_empty.h"

#include <string>

#include "node/cluster/link/peers.h"
#include "node/cluster/link/promotion.h"
#include "node/cluster/policy/empty_primary.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

absl::Status ReplicaWouldLoseKeys(const std::string& name, std::optional<uint64_t> keys) {
  return absl::FailedPreconditionError(
      StrCat("the replica ", name, " holds ", keys.has_value() ? Counted(*keys, "key") : "keys",
             ", which it discards if this node serves empty. To keep them, run 'slotmesh failover ",
             name, " --force --accept-data-loss'; to discard them, add --accept-data-loss"));
}

}  // namespace

bool KnowsItsReplicas(const ClusterPicture& picture, const ledger::NodeBoot& self) {
  if (picture.decided->BootOf(self.node) != self.boot) return false;
  return !picture.data_missing ||
         SurveyReplicas(picture, *picture.map->ShardOf(self.node)).unknown.is_zero();
}

absl::StatusOr<std::optional<ledger::PrimaryChanged>> DecideAcceptEmpty(
    const ClusterPicture& picture, const AcceptEmptyRequest& request) {
  if (!picture.data_missing || request.loading || request.accept_data_loss) return std::nullopt;
  const slots::ShardInfo& shard = *picture.map->ShardOf(request.self);
  const ReplicaCopies copies = SurveyReplicas(picture, shard);
  // The ledger's leader promotes a current replica before this node resumes.
  if (!copies.current.is_zero()) return std::nullopt;
  if (!copies.older.is_zero()) {
    return PromoteWithLoss(*picture.decided, shard,
                           {copies.older, picture.decided->BootOf(copies.older)});
  }
  if (!copies.barred.is_zero()) {
    return ReplicaWouldLoseKeys(NameOf(*picture.map, copies.barred),
                                request.reported_keys(copies.barred));
  }
  return std::nullopt;
}

}  // namespace slotmesh::node
