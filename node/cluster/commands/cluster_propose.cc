#include "node/cluster/commands/cluster_propose.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "node/cluster/link/decision_status.h"
#include "slots/base/strings.h"

namespace slotmesh::node::cluster_commands {
namespace {

// A client's change, which may have to be tried several times.
struct Pending {
  ClusterState& state;
  Engine& engine;
  Attempt attempt;
  ControlLink::Done reply;
  int64_t since_ms = 0;
};

bool IsOverdue(const Pending& pending) {
  const Engine& engine = pending.engine;
  return engine.now_ms - pending.since_ms >=
         std::max<int64_t>(kFormingMillis, engine.config.cluster_node_timeout);
}

void TryAgain(const std::shared_ptr<Pending>& pending, bool again);

void Try(const std::shared_ptr<Pending>& pending, const Proposing& proposing) {
  const slots::MapVersion version = pending->state.map().version();
  proposing([pending, version](const absl::Status& status) {
    pending->state.Refresh();
    const bool moved = pending->state.map().version() != version;
    // Unavailable: also what was proposed to a log that has become part of another one.
    const bool worth_it = absl::IsAborted(status) || absl::IsUnavailable(status) ||
                          (absl::IsFailedPrecondition(status) && moved);
    if (!worth_it || IsOverdue(*pending)) return pending->reply(status);
    pending->state.Later([pending] { TryAgain(pending, /*again=*/true); });
  });
}

void TryAgain(const std::shared_ptr<Pending>& pending, bool again) {
  const absl::StatusOr<Proposing> proposing = pending->attempt(again);
  if (absl::IsAborted(proposing.status()) && !IsOverdue(*pending)) {
    return pending->state.Later([pending, again] { TryAgain(pending, again); });
  }
  if (!proposing.ok() || *proposing == nullptr) return pending->reply(proposing.status());
  Try(pending, *proposing);
}

constexpr std::string_view kMajorityAdvice =
    "Start the missing nodes, or run 'slotmesh recover-quorum' if they are permanently lost";

struct Awaited {
  ClusterState& state;
  std::function<bool()> give_up;
  ControlLink::Done done;  // Null once it has run.
};

void Watch(const std::shared_ptr<Awaited>& awaited) {
  awaited->state.Later([awaited] {
    if (awaited->done == nullptr) return;
    if (!awaited->give_up()) return Watch(awaited);
    std::exchange(awaited->done, nullptr)(NoMajorityError(StrCat(
        "No majority of the voters is reachable. The change may still happen. ", kMajorityAdvice)));
  });
}

}  // namespace

absl::Status MajorityMissing() {
  return NoMajorityError(StrCat("No majority of the voters is reachable. ", kMajorityAdvice));
}

ControlLink::Done UnlessGivenUp(ClusterState& state, std::function<bool()> give_up,
                                ControlLink::Done done) {
  auto awaited = std::make_shared<Awaited>(Awaited{state, std::move(give_up), std::move(done)});
  Watch(awaited);
  return [awaited](const absl::Status& status) {
    if (awaited->done != nullptr) std::exchange(awaited->done, nullptr)(status);
  };
}

Proposing ProposingOf(ClusterState& state, ledger::Change change) {
  return [&state, change = std::move(change)](ControlLink::Done done) {
    state.link().Propose(change, std::move(done));
  };
}

void ProposeOnceFormed(CommandContext& ctx, ClusterState& state, Attempt attempt) {
  const absl::StatusOr<Proposing> first = attempt(/*again=*/false);
  if (!first.ok() && !absl::IsAborted(first.status())) {
    return ctx.reply().Error(first.status());
  }
  if (first.ok() && *first == nullptr) return ctx.reply().Ok();
  if (RefusedWhereItCannotWait(ctx)) return;
  auto pending = std::make_shared<Pending>(
      Pending{state, ctx.engine(), std::move(attempt), ReplyWhenDecided(ctx), ctx.engine().now_ms});
  if (first.ok()) return Try(pending, *first);
  state.Later([pending] { TryAgain(pending, /*again=*/false); });
}

ControlLink::Done ReplyWhenDecided(CommandContext& ctx) {
  BlockedClients& blocked = ctx.engine().blocked;
  const BlockedClients::Ticket ticket = blocked.Block(ctx.client());
  ClusterState& state = *ctx.family<ClusterFamily>().state;
  auto give_up = [&state, &engine = ctx.engine(), seen_ms = ctx.engine().now_ms]() mutable {
    if (state.picture().has_majority) seen_ms = engine.now_ms;
    return engine.now_ms - seen_ms >=
           std::max<int64_t>(kMajorityWaitMillis, engine.config.cluster_node_timeout);
  };
  return UnlessGivenUp(state, give_up, [&blocked, ticket](const absl::Status& status) {
    blocked.Complete(ticket, [&](Client& client) {
      if (status.ok()) return client.reply().Ok();
      client.reply().Error(status);
    });
  });
}

bool RefusedWhereItCannotWait(CommandContext& ctx) {
  if (ctx.may_block() || ctx.may_wait_in_transaction()) return false;
  ctx.reply().Error(StrCat("ERR CLUSTER ", ctx.command().spec().name,
                           " is not allowed inside a transaction or script"));
  return true;
}

absl::Status CheckFenced(const ClusterState& state, const slots::SlotSet& slots) {
  const slots::SlotSet busy = state.fenced() & slots;
  if (busy.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      StrCat("Slot ", *busy.First(), " is changing hands already: try again"));
}

absl::StatusOr<const slots::ShardInfo*> OwnShard(const ClusterState& state) {
  const slots::ShardInfo* shard = state.self_shard();
  const slots::NodeInfo* self = state.self();
  if (shard == nullptr && self != nullptr && self->arbiter) {
    return absl::FailedPreconditionError("This node is an arbiter: it holds no data and no slots");
  }
  if (shard == nullptr) {
    return absl::AbortedError(
        "This node has no shard yet: its cluster is still forming, try again");
  }
  if (shard->primary != state.self_id()) {
    return absl::FailedPreconditionError("This node is a replica: ask its primary");
  }
  return shard;
}

const slots::ShardInfo* ShardOrRefuse(CommandContext& ctx, const ClusterState& state) {
  const absl::StatusOr<const slots::ShardInfo*> shard = OwnShard(state);
  if (shard.ok()) return *shard;
  ctx.reply().Error(shard.status());
  return nullptr;
}

absl::StatusOr<const slots::NodeInfo*> FindMember(const ClusterState& state, std::string_view word,
                                                  std::string_view unknown) {
  const std::optional<slots::NodeId> id = slots::NodeId::FromHex(word);
  if (!id.has_value() || state.picture().Shown().FindNode(*id) == nullptr) {
    return absl::NotFoundError(StrCat(unknown, word));
  }
  if (const slots::NodeInfo* node = state.map().FindNode(*id)) return node;
  if (!state.picture().config.awaited) return MajorityMissing();
  return absl::AbortedError(
      "This node still waits for its cluster's users and settings, try again");
}

const slots::NodeInfo* MemberOrRefuse(CommandContext& ctx, const ClusterState& state,
                                      std::string_view word, std::string_view unknown) {
  const absl::StatusOr<const slots::NodeInfo*> node = FindMember(state, word, unknown);
  if (node.ok()) return *node;
  ctx.reply().Error(node.status());
  return nullptr;
}

}  // namespace slotmesh::node::cluster_commands
