// CLUSTER subcommands that change the cluster. Each proposes an entry to the ledger and answers
// when it is decided.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "node/cluster/commands/cluster_failover.h"
#include "node/cluster/commands/cluster_propose.h"
#include "node/cluster/migration/slot_handover.h"
#include "node/cluster/migration/slot_journal.h"
#include "node/cluster/policy/held_slots.h"
#include "node/cluster/policy/lost_shard.h"
#include "node/cluster/serving/slot_release.h"
#include "node/cluster/serving/whole_keys.h"
#include "node/engine/flush.h"
#include "node/engine/server_observer.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::node::cluster_commands {
namespace {

using slots::SlotSet;

// Adds one slot; false with the refusal in the reply if it stands there already.
bool AddOnce(CommandContext& ctx, slots::Slot slot, SlotSet* slots) {
  if (slots->Contains(slot)) {
    ctx.reply().Error(StrCat("Slot ", slot, " specified multiple times"));
    return false;
  }
  slots->Add(slot);
  return true;
}

// The slots that the words name, one by one.
std::optional<SlotSet> ParseSlotList(CommandContext& ctx, Args words) {
  SlotSet slots;
  for (const std::string_view word : words) {
    const std::optional<slots::Slot> slot = ParseSlot(ctx, word);
    if (!slot.has_value() || !AddOnce(ctx, *slot, &slots)) return std::nullopt;
  }
  return slots;
}

// The first of them that somebody owns, or that nobody does; -1 if there is none.
int FirstOf(const ClusterState& state, const SlotSet& slots, bool owned) {
  for (const slots::SlotRange& range : slots.Ranges()) {
    for (int slot = range.first; slot <= range.last; ++slot) {
      if ((state.map().Owner(static_cast<slots::Slot>(slot)) != nullptr) == owned) return slot;
    }
  }
  return -1;
}

// `claimed`: by this node itself, for the keys of its files.
absl::StatusOr<Proposing> AddTo(ClusterState& state, SlotSet slots, const SlotSet& claimed,
                                bool again) {
  if (state.self_shard() != nullptr) {
    const SlotSet& own = state.self_shard()->slots;
    // What an earlier try has brought about is no obstacle.
    slots -= again ? own : own & claimed;
  }
  const int busy = FirstOf(state, slots, true);
  if (busy >= 0) return absl::FailedPreconditionError(StrCat("Slot ", busy, " is already busy"));
  const absl::StatusOr<const slots::ShardInfo*> shard = OwnShard(state);
  if (!shard.ok()) return shard.status();
  if (slots.empty()) return Proposing();
  return ProposingOf(state, ledger::SlotsAssigned{(*shard)->id, (*shard)->epoch, slots});
}

void Add(CommandContext& ctx, const std::optional<SlotSet>& slots) {
  const ClusterFamily& family = ctx.family<ClusterFamily>();
  if (!slots.has_value()) return;
  ProposeOnceFormed(ctx, *family.state, [&family, slots = *slots](bool again) {
    const SlotSet claimed = family.held_slots == nullptr ? SlotSet() : family.held_slots->claimed();
    return AddTo(*family.state, slots, claimed, again);
  });
}

// DELSLOTS and then ADDSLOTS in one transaction is how redis-cli --cluster fix lets another node
// take a slot over: here its owner is asked to let it go. Its keys stay there until they are
// fetched.
void TakeAway(CommandContext& ctx, ClusterState& state, const SlotSet& slots) {
  SlotHandover* handover = ctx.family<ClusterFamily>().handover;
  if (slots.count() != 1 || handover == nullptr) {
    return ctx.reply().Error("Others' slots can be taken over one at a time only");
  }
  ProposeOnceFormed(ctx, state, [&state, handover, slots](bool) -> Proposing {
    const slots::ShardInfo* owner = state.map().Owner(*slots.First());
    if (owner == nullptr) return nullptr;
    if (!state.IsUp(owner->primary)) {
      return ProposingOf(state, ledger::SlotsUnassigned{owner->id, owner->epoch, slots});
    }
    return [handover, slot = *slots.First()](ControlLink::Done done) {
      handover->Ask(slot, slots::NodeId(), std::move(done));
    };
  });
}

absl::StatusOr<Proposing> RemoveFrom(ClusterState& state, const SlotSet& slots, bool again) {
  const absl::StatusOr<const slots::ShardInfo*> shard = OwnShard(state);
  if (!shard.ok()) return shard.status();
  const int free = FirstOf(state, slots, false);
  if (free >= 0 && !again) {
    return absl::FailedPreconditionError(StrCat("Slot ", free, " is already unassigned"));
  }
  // To others' slots this node has no claim that it could give up.
  const SlotSet mine = slots & (*shard)->slots;
  if (mine.empty()) return Proposing();
  const absl::Status busy = CheckFenced(state, mine);
  if (!busy.ok()) return busy;
  return [&state, mine, change = ledger::SlotsUnassigned{(*shard)->id, (*shard)->epoch, mine}](
             ControlLink::Done done) { GiveAway(state, change, mine, std::move(done)); };
}

void Remove(CommandContext& ctx, const std::optional<SlotSet>& slots) {
  ClusterState* state = ctx.family<ClusterFamily>().state;
  if (!slots.has_value()) return;
  const slots::ShardInfo* shard = state->self_shard();
  const bool leads = shard != nullptr && shard->primary == state->self_id();
  const bool all_mine = shard != nullptr && (*slots & shard->slots) == *slots;
  if (leads && !all_mine && ctx.may_wait_in_transaction() && FirstOf(*state, *slots, false) < 0) {
    return TakeAway(ctx, *state, *slots);
  }
  ProposeOnceFormed(ctx, *state, [state, slots = *slots](bool again) {
    return RemoveFrom(*state, slots, again);
  });
}

// Refuses `command` if this primary has whole databases that it would lose. FLUSHALL and CLUSTER
// DELSLOTS do not remove them, so the message names the commands that do. `may_lose_empty` allows
// databases without keys.
absl::Status CheckNoWholeDatabases(const ClusterState& state, const Keyspace& keyspace,
                                   std::string_view command, bool may_lose_empty) {
  const SlotSet held = WholeSlotsWithKeys(keyspace);
  SlotSet owned =
      state.self_shard() == nullptr ? SlotSet() : state.self_shard()->slots.WholeSlots();
  if (may_lose_empty) owned &= held;
  if (!owned.empty()) {
    return absl::FailedPreconditionError(
        StrCat(command, " can't be called on a primary that has ", slots::DescribeOwned(owned),
               ". Run 'slotmesh database list', then 'slotmesh database move' or 'slotmesh "
               "database delete'"));
  }
  if (held.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      StrCat(command, " can't be called on a primary that holds keys of whole databases which it ",
             "does not serve. Remove them with CLUSTER FLUSHSLOT for the slots ", held.ToString()));
}

absl::StatusOr<Proposing> ReplicaOf(ClusterState& state, Engine& engine,
                                    std::string_view primary_id) {
  const auto refuse = [](std::string_view why) {
    return absl::FailedPreconditionError(ToAbsl(why));
  };
  ASSIGN_OR_RETURN(const slots::NodeInfo* member, FindMember(state, primary_id));
  const slots::NodeId& primary = member->id;
  if (primary == state.self_id()) return refuse("Can't replicate myself");
  const slots::ShardInfo* shard = state.map().ShardOf(primary);
  if (shard == nullptr && !member->arbiter) {
    return absl::AbortedError("That node has no shard yet: it is still joining, try again");
  }
  if (shard == nullptr || shard->primary != primary) {
    return refuse("I can only replicate a master, not a replica.");
  }
  const slots::ShardInfo* own = state.self_shard();
  if (own == shard) return Proposing();
  // A joiner is about to propose a shard of its own. That entry would undo this one.
  if (own == nullptr) return OwnShard(state).status();
  if (own->primary == state.self_id()) {
    if (!own->slots.HashSlots().empty() || engine.keyspace.ordinary_size() > 0) {
      return refuse("To set a master the node must be empty and without assigned slots.");
    }
    const absl::Status whole = CheckNoWholeDatabases(state, engine.keyspace, "CLUSTER REPLICATE",
                                                     /*may_lose_empty=*/false);
    if (!whole.ok()) return whole;
  }
  const ledger::NodeBoot self{state.self_id(), state.link().boot()};
  return ProposingOf(state, ledger::ReplicaAssigned{self, shard->id, shard->epoch});
}

// CLUSTER REPLICATE NO ONE: a replica discards its data and becomes the primary of the empty shard
// `fresh`. A primary stays as it is.
absl::StatusOr<Proposing> Detach(const ClusterFamily& family, Engine& engine,
                                 const slots::ShardId& fresh) {
  const slots::ShardInfo* own = family.state->self_shard();
  // An earlier try was committed, although its answer was lost.
  if (own != nullptr && own->id == fresh)
    return [&family, &engine](ControlLink::Done done) {
      DiscardCopy(family, engine, std::move(done));
    };
  if (own == nullptr || own->primary == family.state->self_id()) return Proposing();
  return [&family, &engine, fresh](ControlLink::Done done) {
    DetachReplica(family, engine, fresh, std::move(done));
  };
}

// CLUSTER SET-CONFIG-EPOCH. Tools send it right after a node starts, possibly before the node has
// committed its own shard.
absl::StatusOr<Proposing> FirstEpoch(ClusterState& state, slots::Epoch epoch, bool again) {
  if (state.map().data().nodes.size() > 1) {
    return absl::FailedPreconditionError(
        "The user can assign a config epoch only when the node does not know any other node.");
  }
  const absl::StatusOr<const slots::ShardInfo*> shard = OwnShard(state);
  if (!shard.ok()) return shard.status();
  if ((*shard)->epoch == epoch && (again || epoch == 0)) return Proposing();
  if ((*shard)->epoch != 0) {
    return absl::FailedPreconditionError("Node config epoch is already non-zero");
  }
  return ProposingOf(state, ledger::ConfigEpochSet{(*shard)->id, epoch});
}

// CLUSTER RESET. Slots of the node, which hold no keys, go back to nobody first.
absl::StatusOr<Proposing> Leave(const ClusterFamily& family, bool hard, Engine& engine) {
  ClusterState& state = *family.state;
  // `redis-cli --cluster del-node` resets a replica right after the others have forgotten it.
  if (family.is_settling_copy != nullptr && family.is_settling_copy()) {
    return absl::AbortedError("This removed replica is about to discard its copy: try again");
  }
  const slots::ShardInfo* shard = state.self_shard();
  const bool primary = shard == nullptr || shard->primary == state.self_id();
  if (primary && engine.keyspace.ordinary_size() > 0) {
    return absl::FailedPreconditionError(
        "CLUSTER RESET can't be called with master nodes containing keys");
  }
  const bool alone = state.map().data().nodes.size() <= 1;
  if (primary) {
    // The last member ends its cluster, and the empty databases with it.
    const absl::Status whole =
        CheckNoWholeDatabases(state, engine.keyspace, "CLUSTER RESET", /*may_lose_empty=*/alone);
    if (!whole.ok()) return whole;
  }
  // The ledger would refuse it, too, but only after the shard has lost its slots.
  if (primary && shard != nullptr && !shard->slots.empty() && !shard->replicas.empty()) {
    return absl::FailedPreconditionError(
        "CLUSTER RESET can't be called on a primary that has replicas. Reset them first, or "
        "send CLUSTER FAILOVER to one of them");
  }
  const SlotSet slots = primary && shard != nullptr ? shard->slots : SlotSet();
  const absl::Status busy = CheckFenced(state, slots);
  if (!busy.ok()) return busy;
  if (slots.empty() || alone) {
    return [&family, &state, &engine, slots, hard, primary](ControlLink::Done done) {
      state.SetFence(slots, Fence::kWrites);
      state.link().Reset(
          hard, [&family, &state, &engine, slots, primary, done](const absl::Status& status) {
            state.Refresh();
            state.LiftFence(slots);
            // A former replica starts empty, unless it may have its shard's last copy.
            status.ok() && !primary ? DiscardCopy(family, engine, done) : done(status);
          });
    };
  }
  return [&state, slots, hard, change = ledger::SlotsUnassigned{shard->id, shard->epoch, slots}](
             ControlLink::Done done) {
    GiveAway(state, change, slots, [&state, hard, done](const absl::Status& status) {
      if (!status.ok()) return done(status);
      state.link().Reset(hard, done);
    });
  };
}

// True if this node holds keys in that whole slot and does not serve them. Only then may CLUSTER
// FLUSHSLOT name the slot, because no other command reaches these keys.
bool HasUnservedDatabase(const ClusterState& state, const Keyspace& keyspace, int64_t slot) {
  return keyspace.IsWhole(slot) && keyspace.database(static_cast<int>(slot)).size() > 0 &&
         !state.IsMine(static_cast<slots::Slot>(slot));
}

void RemoveMember(ClusterState& state, const slots::NodeId& node, ControlLink::Done done) {
  const slots::BootId boot = state.picture().decided->BootOf(node);
  state.link().Propose(ledger::MemberLeft{{node, boot}, /*forget=*/true},
                       [&state, node, done = std::move(done)](const absl::Status& status) {
                         state.Refresh();
                         // Another node was told the same, and this one had not heard of it yet.
                         const bool gone = state.map().FindNode(node) == nullptr;
                         done(gone ? absl::OkStatus() : status);
                       });
}

}  // namespace

std::optional<SlotSet> ParseSlotRanges(CommandContext& ctx, Args words) {
  if (words.size() % 2 != 0) {
    ctx.reply().Error(WrongArity(ctx.command().full_name()));
    return std::nullopt;
  }
  SlotSet slots;
  for (size_t i = 0; i < words.size(); i += 2) {
    const std::optional<slots::Slot> first = ParseSlot(ctx, words[i]);
    if (!first.has_value()) return std::nullopt;
    const std::optional<slots::Slot> last = ParseSlot(ctx, words[i + 1]);
    if (!last.has_value()) return std::nullopt;
    if (*first > *last) {
      ctx.reply().Error(
          StrCat("start slot number ", *first, " is greater than end slot number ", *last));
      return std::nullopt;
    }
    for (int slot = *first; slot <= *last; ++slot) {
      if (!AddOnce(ctx, static_cast<slots::Slot>(slot), &slots)) return std::nullopt;
    }
  }
  return slots;
}

void Meet(CommandContext& ctx, Args args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  if (args.size() > 5) return ctx.reply().Error(WrongArity(ctx.command().full_name()));
  const std::optional<int64_t> port = ParseInt64(args[3]);
  if (!port.has_value()) {
    return ctx.reply().Error(StrCat("Invalid base port specified: ", args[3]));
  }
  std::optional<int64_t> bus_port = *port + kBusPortOffset;
  if (args.size() == 5) {
    bus_port = ParseInt64(args[4]);
    if (!bus_port.has_value()) {
      return ctx.reply().Error(StrCat("Invalid bus port specified: ", args[4]));
    }
  }
  const absl::Status status =
      *port <= 0 || *port > 65535 || *bus_port <= 0 || *bus_port > 65535
          ? absl::InvalidArgumentError("")
          : state->link().Meet(std::string(args[2]), static_cast<uint16_t>(*port),
                               static_cast<uint16_t>(*bus_port));
  if (absl::IsInvalidArgument(status)) {
    return ctx.reply().Error(StrCat("Invalid node address specified: ", args[2], ":", args[3]));
  }
  if (!status.ok()) return ctx.reply().Error(status);
  ctx.reply().Ok();
}

void Forget(CommandContext& ctx, Args args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const bool accept_data_loss = args.size() == 4 && EqualsIgnoreCase(args[3], "ACCEPT-DATA-LOSS");
  if (args.size() > 3 && !accept_data_loss) {
    return ctx.reply().Error(WrongArity(ctx.command().full_name()));
  }
  const std::optional<slots::NodeId> id = slots::NodeId::FromHex(args[2]);
  if (id.has_value() && *id == state->self_id()) {
    return ctx.reply().Error("I tried hard but I can't forget myself...");
  }
  // One entry takes the member out for all: that other nodes are told the same again is no error.
  if (id.has_value() && state->WasForgotten(*id)) return ctx.reply().Ok();
  const slots::NodeInfo* node = MemberOrRefuse(ctx, *state, args[2]);
  if (node == nullptr) return;
  if (RefusedWhereItCannotWait(ctx)) return;
  const slots::ShardInfo* shard = state->map().ShardOf(node->id);
  const bool lost = shard != nullptr && shard->primary == node->id && !state->IsUp(node->id);
  if (lost && !accept_data_loss && !shard->slots.empty()) {
    return ctx.reply().Error(StrCat("node ", args[2], " is down and still owns ",
                                    slots::DescribeOwned(shard->slots),
                                    ". If it is lost for good and no replica can take over, "
                                    "add ACCEPT-DATA-LOSS to discard their keys"));
  }
  if (!accept_data_loss) return RemoveMember(*state, node->id, ReplyWhenDecided(ctx));
  GiveUpShard(
      *state, ctx.engine(), node->id,
      [state, member = node->id, reply = ReplyWhenDecided(ctx)](const absl::Status& status) {
        status.ok() ? RemoveMember(*state, member, reply) : reply(status);
      });
}

void AddSlots(CommandContext& ctx, Args args) {
  if (StateOrRefuse(ctx) != nullptr) Add(ctx, ParseSlotList(ctx, args.subspan(2)));
}

void AddSlotsRange(CommandContext& ctx, Args args) {
  if (StateOrRefuse(ctx) != nullptr) Add(ctx, ParseSlotRanges(ctx, args.subspan(2)));
}

void DelSlots(CommandContext& ctx, Args args) {
  if (StateOrRefuse(ctx) != nullptr) Remove(ctx, ParseSlotList(ctx, args.subspan(2)));
}

void DelSlotsRange(CommandContext& ctx, Args args) {
  if (StateOrRefuse(ctx) != nullptr) Remove(ctx, ParseSlotRanges(ctx, args.subspan(2)));
}

void FlushSlot(CommandContext& ctx, Args args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const std::optional<int64_t> slot = ParseInt64(args[2]);
  const bool whole = slot.has_value() && HasUnservedDatabase(*state, ctx.keyspace(), *slot);
  if (!whole && (!slot.has_value() || *slot < 0 || *slot >= slots::kSlotCount)) {
    return ctx.reply().Error("Invalid or out of range slot");
  }
  const bool sync = args.size() == 4 && EqualsIgnoreCase(args[3], "SYNC");
  if (args.size() > 4 || (args.size() == 4 && !sync && !EqualsIgnoreCase(args[3], "ASYNC"))) {
    return ctx.reply().Error(errors::kSyntax);
  }
  // Files and a primary's stream repeat what was allowed.
  const bool asked =
      ctx.origin() != RequestOrigin::kAof && ctx.origin() != RequestOrigin::kReplication;
  if (asked && !state->MayChange(static_cast<slots::Slot>(*slot))) {
    return ctx.reply().Error(errors::kClusterDown);
  }
  slots::SlotSet flushed;
  flushed.Add(static_cast<slots::Slot>(*slot));
  if (whole) {
    RemoveKeysOfSlots(ctx.engine(), flushed);
    return ctx.reply().Ok();
  }
  Tell(ctx.engine(), &ServerObserver::OnKeysLeaving, ctx.keyspace(), flushed);
  for (int i = 0; i < ctx.keyspace().database_count(); ++i) {
    Database& db = ctx.keyspace().database(i);
    ctx.MarkChanged(static_cast<int64_t>(db.slot_size(static_cast<int>(*slot))));
    db.FlushSlot(static_cast<int>(*slot));
  }
  ctx.reply().Ok();
}

void FlushSlots(CommandContext& ctx, Args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  if (ctx.keyspace().ordinary_size() > 0) {
    return ctx.reply().Error("DB must be empty to perform CLUSTER FLUSHSLOTS.");
  }
  const slots::ShardInfo* shard = ShardOrRefuse(ctx, *state);
  if (shard == nullptr) return;
  const SlotSet slots = shard->slots.HashSlots();
  if (slots.empty()) return ctx.reply().Ok();
  if (RefusedWhereItCannotWait(ctx)) return;
  if (const absl::Status busy = CheckFenced(*state, slots); !busy.ok()) {
    return ctx.reply().Error(busy);
  }
  GiveAway(*state, ledger::SlotsUnassigned{shard->id, shard->epoch, slots}, slots,
           ReplyWhenDecided(ctx));
}

void SetConfigEpoch(CommandContext& ctx, Args args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const std::optional<int64_t> epoch = ParseInt64(args[2]);
  if (!epoch.has_value()) return ctx.reply().Error(errors::kNotInteger);
  if (*epoch < 0) {
    return ctx.reply().Error(StrCat("Invalid config epoch specified: ", *epoch));
  }
  ProposeOnceFormed(ctx, *state, [state, epoch = static_cast<slots::Epoch>(*epoch)](bool again) {
    return FirstEpoch(*state, epoch, again);
  });
}

void BumpEpoch(CommandContext& ctx, Args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const slots::ShardInfo* shard = ShardOrRefuse(ctx, *state);
  if (shard == nullptr || RefusedWhereItCannotWait(ctx)) return;
  BlockedClients& blocked = ctx.engine().blocked;
  const BlockedClients::Ticket ticket = blocked.Block(ctx.client());
  const slots::Epoch before = shard->epoch;
  state->link().Propose(ledger::EpochBumped{shard->id, before}, [&blocked, state, ticket, before](
                                                                    const absl::Status& status) {
    blocked.Complete(ticket, [&](Client& client) {
      state->Refresh();
      const slots::ShardInfo* now = state->self_shard();
      const slots::Epoch epoch = now == nullptr ? before : now->epoch;
      // The ledger refuses the change if another one has given the shard a new epoch first.
      if (!status.ok() && epoch == before) return client.reply().Error(status);
      client.reply().Simple(StrCat(epoch == before ? "STILL " : "BUMPED ", epoch));
    });
  });
}

void Reset(CommandContext& ctx, Args args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  bool hard = false;
  if (args.size() == 3 && EqualsIgnoreCase(args[2], "HARD")) {
    hard = true;
  } else if (args.size() > 3 || (args.size() == 3 && !EqualsIgnoreCase(args[2], "SOFT"))) {
    return ctx.reply().Error(errors::kSyntax);
  }
  ProposeOnceFormed(ctx, *state,
                    [&family = ctx.family<ClusterFamily>(), hard, &engine = ctx.engine()](bool) {
                      return Leave(family, hard, engine);
                    });
}

void SaveConfig(CommandContext& ctx, Args) {
  if (StateOrRefuse(ctx) == nullptr) return;
  const auto& save = ctx.family<ClusterFamily>().save_nodes_conf;
  const absl::Status saved = save == nullptr ? absl::OkStatus() : save();
  if (saved.ok()) return ctx.reply().Ok();
  ctx.reply().Error(StrCat("error saving the cluster node config: ", ToStd(saved.message())));
}

void Replicate(CommandContext& ctx, Args args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  if (args.size() == 4 && EqualsIgnoreCase(args[2], "NO") && EqualsIgnoreCase(args[3], "ONE")) {
    const slots::ShardId fresh = slots::ShardId::Random(ctx.random());
    const ClusterFamily& family = ctx.family<ClusterFamily>();
    return ProposeOnceFormed(ctx, *state, [&family, &engine = ctx.engine(), fresh](bool) {
      return Detach(family, engine, fresh);
    });
  }
  if (args.size() > 3) return ctx.reply().Error(errors::kSyntax);
  ProposeOnceFormed(ctx, *state, [state, &engine = ctx.engine(), id = std::string(args[2])](bool) {
    return ReplicaOf(*state, engine, id);
  });
}

}  // namespace slotmesh::node::cluster_commands
