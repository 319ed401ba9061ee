#include "node/member/accept_empty.h"

#include <string>

#include "admin/view/loss.h"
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
             name, " --force ", admin::ConsentTo(admin::Loss::kRecentWrites),
             "'; to discard them, add ", admin::ConsentTo(admin::Loss::kLastCopy)));
}

}  // namespace

bool KnowsItsReplicas(const ClusterPicture& picture, const ledger::NodeBoot& self) {
  if (picture.decided->BootOf(self.node) != self.boot) return false;
  return !picture.data_missing ||
         SurveyReplicas(picture, *picture.map->ShardOf(self.node)).unknown.is_zero();
}

absl::StatusOr<AcceptEmptyDecision> DecideAcceptEmpty(const ClusterPicture& picture,
                                                      const AcceptEmptyRequest& request) {
  AcceptEmptyDecision serve{.accepts_data = true};
  if (!picture.data_missing || request.loading || request.accept_data_loss) return serve;
  const slots::ShardInfo& shard = *picture.map->ShardOf(request.self);
  const ReplicaCopies copies = SurveyReplicas(picture, shard);
  // The ledger's leader promotes a current replica. If that has just died, it keeps its files.
  if (!copies.current.is_zero()) return AcceptEmptyDecision();
  if (!copies.older.is_zero() && copies.unknown.is_zero()) {
    return AcceptEmptyDecision{
        .promotion = PromoteWithLoss(*picture.decided, shard,
                                     {copies.older, picture.decided->BootOf(copies.older)})};
  }
  if (!copies.barred.is_zero()) {
    return ReplicaWouldLoseKeys(NameOf(*picture.map, copies.barred),
                                request.reported_keys(copies.barred));
  }
  if (!copies.unknown.is_zero()) {
    const std::string name = NameOf(*picture.map, copies.unknown);
    return absl::FailedPreconditionError(
        StrCat("the replica ", name,
               " is down or loads its data, and may hold the keys. It discards them if this node "
               "serves empty. To keep them, start it and wait. If it is lost for good, run "
               "'slotmesh remove-node ",
               name, "' first, or add ", admin::ConsentTo(admin::Loss::kLastCopy)));
  }
  return serve;
}

}  // namespace slotmesh::node
