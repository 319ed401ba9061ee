// CLUSTER SETSLOT: moving a slot key by key, as redis-cli and scripts do it.
//
// Which slots are open (MIGRATING here, IMPORTING there) stands in the ledger, so it outlives a
// restart and a failover: as long as the slot is not given away or closed, the source goes on
// sending clients after the keys that have left it.
#include <string>
#include <utility>

#include "node/cluster/commands/cluster_propose.h"
#include "node/cluster/migration/slot_handover.h"
#include "node/cluster/serving/slot_release.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node::cluster_commands {
namespace {

constexpr std::string_view kBadAction =
    "Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP";
constexpr char kTargetNotPrimary[] = "Target node is not a master";

const slots::NodeInfo* PrimaryOrRefuse(CommandContext& ctx, const ClusterState& state,
                                       std::string_view word, std::string_view unknown) {
  const slots::NodeInfo* node = MemberOrRefuse(ctx, state, word, unknown);
  if (node == nullptr) return nullptr;
  const slots::ShardInfo* shard = state.map().ShardOf(node->id);
  if (shard != nullptr && shard->primary == node->id) return node;
  ctx.reply().Error(kTargetNotPrimary);
  return nullptr;
}

absl::StatusOr<Proposing> OpenAs(ClusterState& state, slots::Slot slot,
                                 const slots::OpenSlot& open) {
  const slots::OpenSlot* before = state.open_slots().Find(slot);
  if (before == nullptr ? open == slots::OpenSlot() : *before == open) return Proposing();
  const absl::StatusOr<const slots::ShardInfo*> shard = OwnShard(state);
  if (!shard.ok()) return shard.status();
  const absl::Status busy = CheckFenced(state, slots::SlotSet::Of(slot, slot));
  if (!busy.ok()) return busy;
  return ProposingOf(state, ledger::SlotOpened{slot, (*shard)->id, (*shard)->epoch,
                                               open.migrating_to, open.importing_from});
}

void Open(CommandContext& ctx, ClusterState& state, slots::Slot slot, const slots::OpenSlot& open) {
  ProposeOnceFormed(ctx, state, [&state, slot, open](bool) { return OpenAs(state, slot, open); });
}

void SetMigrating(CommandContext& ctx, ClusterState& state, slots::Slot slot,
                  std::string_view word) {
  if (!state.IsMine(slot)) {
    return ctx.reply().Error(StrCat("I'm not the owner of hash slot ", slot));
  }
  const slots::NodeInfo* node = PrimaryOrRefuse(ctx, state, word, "I don't know about node ");
  if (node == nullptr) return;
  if (node->id == state.self_id()) {
    return ctx.reply().Error("I'm the owner of the hash slot already: it cannot move here");
  }
  Open(ctx, state, slot, {.migrating_to = node->id});
}

void SetImporting(CommandContext& ctx, ClusterState& state, slots::Slot slot,
                  std::string_view word) {
  if (state.IsMine(slot)) {
    return ctx.reply().Error(StrCat("I'm already the owner of hash slot ", slot));
  }
  const slots::NodeInfo* node = PrimaryOrRefuse(ctx, state, word, "I don't know about node ");
  if (node == nullptr) return;
  Open(ctx, state, slot, {.importing_from = node->id});
}

// To this node, away from it, or between others. Its owner gives the slot away; if that is dead for
// all that is known here, the ledger waits until its lease is over (SAFETY 8).
absl::StatusOr<Proposing> GiveTo(Engine& engine, const ClusterFamily& family, slots::Slot slot,
                                 const slots::NodeId& node) {
  ClusterState& state = *family.state;
  const slots::ShardInfo* target = state.map().ShardOf(node);
  if (target == nullptr || target->primary != node) {
    return absl::FailedPreconditionError(kTargetNotPrimary);
  }
  const slots::ShardInfo* owner = state.map().Owner(slot);
  if (owner == target) {
    // As in Valkey, this cancels a move, unless the owner still has keys that it may want to send.
    const bool cancels = state.IsMine(slot) && state.open_slots().Find(slot) != nullptr &&
                         CheckRelease(engine, state, slot).ok();
    return cancels ? OpenAs(state, slot, {}) : Proposing();
  }
  const slots::SlotSet slots = slots::SlotSet::Of(slot, slot);
  if (owner == nullptr) {
    return ProposingOf(state, ledger::SlotsAssigned{target->id, target->epoch, slots});
  }
  SlotHandover* handover = family.handover;
  if (state.IsMine(slot) && (handover == nullptr || !state.fenced().Contains(slot))) {
    const absl::Status refusal = CheckRelease(engine, state, slot);
    if (!refusal.ok()) return refusal;
    return [&state, slot, target = *target](ControlLink::Done done) {
      ReleaseSlot(state, slot, target, std::move(done));
    };
  }
  if (handover != nullptr && state.IsUp(owner->primary)) {
    return [handover, slot, node](ControlLink::Done done) {
      handover->Ask(slot, node, std::move(done));
    };
  }
  return ProposingOf(
      state, ledger::SlotsReassigned{slots, owner->id, owner->epoch, target->id, target->epoch});
}

// Tools send this to one node right after another, so the map here is often one change behind.
void SetOwner(CommandContext& ctx, ClusterState& state, slots::Slot slot, std::string_view word) {
  const slots::NodeInfo* node = PrimaryOrRefuse(ctx, state, word, kUnknownNode);
  if (node == nullptr) return;
  ProposeOnceFormed(ctx, state,
                    [&engine = ctx.engine(), &family = ctx.family<ClusterFamily>(), slot,
                     id = node->id](bool) { return GiveTo(engine, family, slot, id); });
}

// SETSLOT's words behind the slot, without a TIMEOUT at their end. False, with the refusal in the
// reply, for one that is none. The ledger has a time of its own: it is only read.
bool TakeTimeout(CommandContext& ctx, Args* words) {
  if (words->size() >= 2 && EqualsIgnoreCase(words->back(), "TIMEOUT")) {
    ctx.reply().Error("Missing timeout value");
    return false;
  }
  if (words->size() < 3 || !EqualsIgnoreCase((*words)[words->size() - 2], "TIMEOUT")) return true;
  const std::optional<int64_t> timeout = ParseInt64(words->back());
  if (!timeout.has_value() || *timeout < 0) {
    ctx.reply().Error(timeout.has_value() ? "timeout is negative"
                                          : "timeout is not an integer or out of range");
    return false;
  }
  words->remove_suffix(2);
  return true;
}

}  // namespace

void SetSlot(CommandContext& ctx, Args args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  Args words = args.subspan(3);
  if (!TakeTimeout(ctx, &words)) return;
  const slots::ShardInfo* shard = state->self_shard();
  if (shard != nullptr && shard->primary != state->self_id()) {
    return ctx.reply().Error("Please use SETSLOT only with masters.");
  }
  const std::optional<slots::Slot> slot = ParseSlot(ctx, args[2]);
  if (!slot.has_value()) return;
  const std::string_view action = words[0];
  if (EqualsIgnoreCase(action, "NODE") && words.size() == 2) {
    return SetOwner(ctx, *state, *slot, words[1]);
  }
  if (ShardOrRefuse(ctx, *state) == nullptr) return;
  if (EqualsIgnoreCase(action, "STABLE") && words.size() == 1) {
    return Open(ctx, *state, *slot, {});
  }
  if (EqualsIgnoreCase(action, "MIGRATING") && words.size() == 2) {
    return SetMigrating(ctx, *state, *slot, words[1]);
  }
  if (EqualsIgnoreCase(action, "IMPORTING") && words.size() == 2) {
    return SetImporting(ctx, *state, *slot, words[1]);
  }
  ctx.reply().Error(kBadAction);
}

}  // namespace slotmesh::node::cluster_commands
