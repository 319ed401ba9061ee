#include "node/cluster/commands/cluster_failover.h"

#include <utility>

#include "node/cluster/commands/cluster_propose.h"
#include "node/cluster/link/promotion.h"
#include "node/engine/flush.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"
#include "slots/ledger/required_modules.h"

namespace slotmesh::node {
namespace {

constexpr int kTries = 5;

absl::Status Refused(std::string_view why) { return absl::FailedPreconditionError(ToAbsl(why)); }

// The in-sync set may change meanwhile, as replicas come and go: then it is tried again on what it
// is by then, a few times.
void TakeOver(ClusterState* state, bool may_lose, int tries, const ControlLink::Done& done) {
  const slots::ShardInfo* shard = state->self_shard();
  if (shard == nullptr || shard->primary == state->self_id()) return done(absl::OkStatus());
  const ledger::NodeBoot self{state->self_id(), state->link().boot()};
  const ledger::View& decided = *state->picture().decided;
  if (!may_lose && !MayBePromoted(decided, *shard, self)) {
    return done(
        Refused("This replica is not in sync: acknowledged writes would be lost. To do it all the "
                "same add ACCEPT-DATA-LOSS"));
  }
  const uint64_t version = shard->in_sync_version;
  state->link().Propose(
      may_lose ? PromoteWithLoss(decided, *shard, self) : PromoteByForce(decided, *shard, self),
      [state, may_lose, tries, version, done](const absl::Status& status) {
        state->Refresh();
        const slots::ShardInfo* now = state->self_shard();
        const bool moved = now != nullptr && now->in_sync_version != version;
        if (!absl::IsFailedPrecondition(status) || !moved || tries <= 1) {
          return done(status);
        }
        TakeOver(state, may_lose, tries - 1, done);
      });
}

}  // namespace

absl::Status CheckFailover(const ClusterFamily& family, const FailoverWish& wish) {
  const ClusterPicture& picture = family.state->picture();
  const slots::ShardInfo* shard = picture.Shown().ShardOf(family.state->self_id());
  if (shard == nullptr || shard->primary == family.state->self_id()) {
    return Refused("You should send CLUSTER FAILOVER to a replica");
  }
  if (!picture.has_majority) return cluster_commands::MajorityMissing();
  if (!ledger::HasRequiredModules(*picture.decided, family.state->self_id())) {
    const auto lacked = ledger::LackedModules(*picture.decided, family.state->self_id());
    return Refused(lacked.empty() ? "This replica has not reported its modules yet. Try again"
                                  : StrCat("This replica lacks the required module ",
                                           ledger::DescribeRequirement(lacked.front())));
  }
  if (family.has_copy == nullptr || !family.has_copy()) {
    const uint64_t keys = family.held_keys == nullptr ? 0 : family.held_keys();
    if (keys == 0) return Refused("This replica has no copy of its primary's data yet");
    // A live primary gives this node a copy in a moment, as right after a hand-over.
    const bool primary_serves = family.state->IsUp(shard->primary) &&
                                shard->primary_boot == picture.decided->BootOf(shard->primary);
    if (!wish.force && primary_serves) {
      return Refused("This replica has not connected to its primary yet. Try again when it has");
    }
    if (!wish.force || !wish.accept_data_loss) {
      return Refused(StrCat("This replica has no copy of its primary's data yet, only ",
                            Counted(keys, "key"),
                            " from an earlier time. To serve those and discard all later "
                            "writes, use FORCE with ACCEPT-DATA-LOSS"));
    }
  }
  if (wish.force || family.state->IsUp(shard->primary)) return absl::OkStatus();
  return Refused("Master is down or failed, please use CLUSTER FAILOVER FORCE");
}

void BeginFailover(const ClusterFamily& family, const FailoverWish& wish, ControlLink::Done done) {
  if (wish.force) {
    ClusterState* state = family.state;
    const auto lost = [state] { return !state->picture().has_majority; };
    return TakeOver(state, wish.accept_data_loss, kTries,
                    cluster_commands::UnlessGivenUp(*state, lost, std::move(done)));
  }
  if (family.ask_primary_to_make_way()) return done(absl::OkStatus());
  done(Refused("Master is down or failed, please use CLUSTER FAILOVER FORCE"));
}

void DiscardCopy(const ClusterFamily& family, Engine& engine, ControlLink::Done done) {
  if (family.discard_copy != nullptr) return family.discard_copy(std::move(done));
  RemoveAllKeys(engine);
  done(absl::OkStatus());
}

void DetachReplica(const ClusterFamily& family, Engine& engine, const slots::ShardId& fresh,
                   ControlLink::Done done) {
  ClusterState& state = *family.state;
  state.link().Propose(ledger::ShardCreated{fresh, {state.self_id(), state.link().boot()}},
                       [&family, &engine, done = std::move(done)](const absl::Status& status) {
                         family.state->Refresh();
                         status.ok() ? DiscardCopy(family, engine, done) : done(status);
                       });
}

namespace cluster_commands {

void Failover(CommandContext& ctx, Args args) {
  if (StateOrRefuse(ctx) == nullptr) return;
  FailoverWish wish{.force = args.size() > 2};
  if (wish.force && !EqualsIgnoreCase(args[2], "FORCE") && !EqualsIgnoreCase(args[2], "TAKEOVER")) {
    return ctx.reply().Error(errors::kSyntax);
  }
  wish.accept_data_loss = args.size() == 4 && EqualsIgnoreCase(args[3], "ACCEPT-DATA-LOSS");
  if (args.size() > 3 && !wish.accept_data_loss) return ctx.reply().Error(errors::kSyntax);
  const ClusterFamily& family = ctx.family<ClusterFamily>();
  const absl::Status possible = CheckFailover(family, wish);
  if (!possible.ok()) return ctx.reply().Error(possible);
  if (wish.force) {
    if (RefusedWhereItCannotWait(ctx)) return;
    return BeginFailover(family, wish, ReplyWhenDecided(ctx));
  }
  BeginFailover(family, wish, [&ctx](const absl::Status& status) {  // Comes before it returns.
    status.ok() ? ctx.reply().Ok() : ctx.reply().Error(status);
  });
}

}  // namespace cluster_commands
}  // namespace slotmesh::node
