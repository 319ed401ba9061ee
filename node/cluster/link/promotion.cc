#include "node/cluster/link/promotion.h"

#include <vector>

#include "slots/ledger/required_modules.h"

namespace slotmesh::node {
namespace {

// `stays_if_async` selects the members that stay in the set of an async shard.
std::vector<ledger::NodeBoot> SetAfterPromotion(const ledger::View& view,
                                                const slots::ShardInfo& shard,
                                                const ledger::NodeBoot& next,
                                                SeemsAlive stays_if_async) {
  const ledger::InSyncSet& current = *view.FindInSync(shard.id);
  std::vector<ledger::NodeBoot> set = {next};
  for (const ledger::NodeBoot& member : current.members) {
    if (member.node == next.node || member.boot != view.BootOf(member.node)) continue;
    if (current.synced || stays_if_async(member.node)) set.push_back(member);
  }
  return set;
}

ledger::PrimaryChanged PromotionOf(const ledger::View& view, const slots::ShardInfo& shard,
                                   const ledger::NodeBoot& next, SeemsAlive stays_if_async) {
  return {.shard = shard.id,
          .expected_epoch = shard.epoch,
          .expected_in_sync_version = shard.in_sync_version,
          .primary = next,
          .in_sync = SetAfterPromotion(view, shard, next, stays_if_async),
          .outside_set = !view.FindInSync(shard.id)->synced};
}

}  // namespace

bool MayBePromoted(const ledger::View& view, const slots::ShardInfo& shard,
                   const ledger::NodeBoot& replica) {
  const ledger::InSyncSet& set = *view.FindInSync(shard.id);
  return (!set.synced || set.Has(replica)) && ledger::HasRequiredModules(view, replica.node);
}

bool MayBePromotedUnasked(const ledger::View& view, const slots::ShardInfo& shard,
                          const slots::NodeInfo& replica) {
  return !replica.labels.no_failover &&
         MayBePromoted(view, shard, {replica.id, view.BootOf(replica.id)});
}

// The old primary may have writes that `next` lacks. It has to catch up before it counts again.
ledger::PrimaryChanged PromoteOnFailure(const ledger::View& view, const slots::ShardInfo& shard,
                                        const ledger::NodeBoot& next, SeemsAlive seems_alive) {
  return PromotionOf(view, shard, next, [&](const slots::NodeId& member) {
    return member != shard.primary && seems_alive(member);
  });
}

// No member is ahead of `next`, so each can continue from where it is.
ledger::PrimaryChanged PromoteOnRequest(const ledger::View& view, const slots::ShardInfo& shard,
                                        const ledger::NodeBoot& next, SeemsAlive seems_alive) {
  return PromotionOf(view, shard, next, seems_alive);
}

// Nobody has compared the offsets, so any member may be ahead of `next`.
ledger::PrimaryChanged PromoteByForce(const ledger::View& view, const slots::ShardInfo& shard,
                                      const ledger::NodeBoot& next) {
  return PromotionOf(view, shard, next, [](const slots::NodeId&) { return false; });
}

ledger::PrimaryChanged PromoteWithLoss(const ledger::View& view, const slots::ShardInfo& shard,
                                       const ledger::NodeBoot& next) {
  ledger::PrimaryChanged change = PromoteByForce(view, shard, next);
  if (!MayBePromoted(view, shard, next)) {
    change.in_sync = {next};
    change.outside_set = true;
  }
  return change;
}

ledger::PrimaryBooted ResumePrimary(const ledger::View& view, const slots::ShardInfo& shard,
                                    const ledger::NodeBoot& process, SeemsAlive seems_alive) {
  return {.shard = shard.id,
          .expected_epoch = shard.epoch,
          .expected_in_sync_version = shard.in_sync_version,
          .primary = process,
          .in_sync = SetAfterPromotion(view, shard, process, seems_alive)};
}

}  // namespace slotmesh::node
