// What only Redis has for slots. CLUSTER MIGRATION makes the moves of CLUSTER MIGRATESLOTS, but
// asks the node that gets the slots. TRIMSLOTS and SFLUSH remove the keys of others' and of own
// slots.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/cluster/commands/cluster_family.h"
#include "node/cluster/commands/cluster_migrations.h"
#include "node/cluster/commands/cluster_propose.h"
#include "node/cluster/migration/migration_history.h"
#include "node/engine/flush.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node::cluster_commands {
namespace {

using slots::SlotSet;

constexpr char kUnknownArgument[] = "unknown argument";

// The one shard that has all these slots, or why they cannot move here.
absl::StatusOr<const slots::ShardInfo*> SourceOf(const ClusterState& state, const SlotSet& slots) {
  const auto refuse = [](const std::string& why) { return absl::FailedPreconditionError(why); };
  const slots::ShardInfo* own = state.self_shard();
  if (own == nullptr || own->primary != state.self_id()) {
    return refuse("slot migration not allowed on replica.");
  }
  if (!state.picture().decided->opened.empty()) {
    return refuse("all slot states must be STABLE to start a slot migration task.");
  }
  for (const ledger::MovePlan& move : state.picture().decided->moves) {
    const SlotSet moving = move.slots & slots;
    if (moving.empty()) continue;
    const slots::SlotRange range = moving.Ranges().front();
    return refuse(
        StrCat("overlapping import exists for slot range: ", range.first, "-", range.last));
  }
  const slots::ShardInfo* source = nullptr;
  for (const slots::Slot slot : slots.ToVector()) {
    const slots::ShardInfo* owner = state.map().Owner(slot);
    if (owner == nullptr) return refuse(StrCat("slot has no owner: ", slot));
    if (source != nullptr && source != owner) {
      return refuse("slots belong to different source nodes");
    }
    source = owner;
  }
  if (source == own) return refuse("this node is already the owner of the slot range");
  return source;
}

absl::StatusOr<ledger::MovePlanned> PlanImport(ClusterState& state, const SlotSet& slots,
                                               const ledger::PlanId& plan) {
  ASSIGN_OR_RETURN(const slots::ShardInfo* const source, SourceOf(state, slots));
  ASSIGN_OR_RETURN(const ledger::MoveSide from, SideOfMove(state, source->id));
  ASSIGN_OR_RETURN(const ledger::MoveSide to, SideOfMove(state, state.self_shard()->id));
  return ledger::MovePlanned{plan, slots, from, to};
}

// CLUSTER MIGRATION IMPORT first last [first last ...]: the move's id.
void Import(CommandContext& ctx, ClusterState& state, Args ranges) {
  if (ranges.empty()) return ctx.reply().Error(WrongArity(ctx.command().full_name()));
  const std::optional<SlotSet> slots = ParseSlotRanges(ctx, ranges);
  if (!slots.has_value()) return;
  const ledger::PlanId plan = ledger::PlanId::Random(ctx.random());
  const absl::StatusOr<ledger::MovePlanned> planned = PlanImport(state, *slots, plan);
  if (!planned.ok()) return ctx.reply().Error(planned.status());
  if (RefusedWhereItCannotWait(ctx)) return;
  BlockedClients& blocked = ctx.engine().blocked;
  const BlockedClients::Ticket ticket = blocked.Block(ctx.client());
  state.link().Propose(*planned, [&blocked, &state, ticket, plan](const absl::Status& status) {
    state.Refresh();  // STATUS shows it from now on.
    blocked.Complete(ticket, [&](Client& client) {
      if (status.ok()) return client.reply().Bulk(plan.ToHex());
      client.reply().Error(status);
    });
  });
}

// Nothing for "ALL"; *valid is false with the refusal in the reply.
std::optional<std::string> ParseTaskId(CommandContext& ctx, Args args, bool* valid) {
  *valid = false;
  const bool one = EqualsIgnoreCase(args[3], "ID");
  if (!one && !EqualsIgnoreCase(args[3], "ALL")) {
    ctx.reply().Error(kUnknownArgument);
    return std::nullopt;
  }
  if (args.size() != (one ? 5 : 4)) {
    ctx.reply().Error(WrongArity(ctx.command().full_name()));
    return std::nullopt;
  }
  *valid = true;
  return one ? std::optional(std::string(args[4])) : std::nullopt;
}

// CLUSTER MIGRATION CANCEL ID id | ALL: how many moves to or from this node were stopped.
void Cancel(CommandContext& ctx, ClusterState& state, Args args) {
  bool valid = false;
  const std::optional<std::string> id = ParseTaskId(ctx, args, &valid);
  if (!valid) return;
  const slots::ShardInfo* own = state.self_shard();
  std::vector<ledger::Change> aborts;
  for (const ledger::MovePlan& move : state.picture().decided->moves) {
    const bool ours = own != nullptr && own->primary == state.self_id() &&
                      (move.source.shard == own->id || move.target.shard == own->id);
    if (!ours || !MovesHashSlots(move) || (id.has_value() && *id != move.plan.ToHex())) continue;
    aborts.push_back(ledger::MoveAborted{move.plan, std::string(kCancelReason)});
  }
  if (aborts.empty()) return ctx.reply().Integer(0);
  if (RefusedWhereItCannotWait(ctx)) return;
  BlockedClients& blocked = ctx.engine().blocked;
  const BlockedClients::Ticket ticket = blocked.Block(ctx.client());
  struct Count {
    size_t open = 0;
    int64_t stopped = 0;
  };
  auto count = std::make_shared<Count>(Count{.open = aborts.size()});
  for (ledger::Change& abort : aborts) {
    // An abort that is refused comes too late: the move has ended.
    state.link().Propose(std::move(abort), [&blocked, ticket, count](const absl::Status& status) {
      if (status.ok()) ++count->stopped;
      if (--count->open > 0) return;
      blocked.Complete(ticket, [&](Client& client) { client.reply().Integer(count->stopped); });
    });
  }
}

// In the words of Redis, for the step that is nearest. An import that is "failed" there begins
// again by itself. Here none does, so that whoever waits for its end reads "canceled".
std::string_view TaskStateOf(const MigrationRecord& record) {
  switch (record.stage) {
    case MoveStage::kWaiting:
      return "connecting";
    case MoveStage::kCopying:
    case MoveStage::kHeld:
      return record.exporting ? "send-bulk-and-stream" : "streaming-buffer";
    case MoveStage::kFenced:
      return record.exporting ? "handoff" : "takeover";
    case MoveStage::kAborting:
      return "failed";
    case MoveStage::kFailed:
      return record.exporting ? "failed" : "canceled";
    case MoveStage::kSuccess:
      return "completed";
    case MoveStage::kCancelled:
      return "canceled";
  }
  return "";
}

void ReplyTask(Reply& reply, const MigrationRecord& record) {
  constexpr size_t kFields = 12;
  const auto text = [&](std::string_view name, std::string_view value) {
    reply.Bulk(name);
    reply.Bulk(value);
  };
  const auto number = [&](std::string_view name, int64_t value) {
    reply.Bulk(name);
    reply.Integer(value);
  };
  const bool by_user = record.stage == MoveStage::kCancelled;
  const bool paused =
      record.exporting && record.stage == MoveStage::kSuccess && record.fenced_ms != 0;
  reply.Map(kFields);
  text("id", record.plan.ToHex());
  text("slots", RangesText(record.slots));
  text("source", record.source.ToHex());
  text("dest", record.target.ToHex());
  text("operation", record.exporting ? "migrate" : "import");
  text("state", TaskStateOf(record));
  text("last_error", by_user ? "Cancelled due to user request" : record.message);
  number("retries", 0);
  number("create_time", record.created_ms);
  number("start_time", record.created_ms);
  number("end_time", HasEnded(record.stage) ? record.updated_ms : -1);
  number("write_pause_ms", paused ? record.updated_ms - record.fenced_ms : 0);
}

// CLUSTER MIGRATION STATUS ID id | ALL
void ShowTasks(CommandContext& ctx, Args args) {
  bool valid = false;
  const std::optional<std::string> id = ParseTaskId(ctx, args, &valid);
  if (!valid) return;
  std::vector<const MigrationRecord*> records;
  if (const MigrationHistory* history = ctx.family<ClusterFamily>().migrations;
      history != nullptr) {
    for (const MigrationRecord& record : history->records()) {
      if (!MovesHashSlots(record)) continue;
      if (!id.has_value() || *id == record.plan.ToHex()) records.push_back(&record);
    }
  }
  ctx.reply().Array(records.size());
  for (const MigrationRecord* record : records) ReplyTask(ctx.reply(), *record);
}

// What files and replicas hear is older than TRIMSLOTS, so that any of them can follow.
void RemoveSlots(CommandContext& ctx, const SlotSet& slots) {
  Keyspace& keyspace = ctx.keyspace();
  SlotSet held;
  for (int i = 0; i < keyspace.database_count(); ++i) {
    slots.ForEach([&](slots::Slot slot) {
      if (keyspace.database(i).slot_size(slot) > 0) held.Add(slot);
    });
  }
  FlushKeysOfSlots(ctx.engine(), slots);
  held.ForEach([&](slots::Slot slot) {
    const std::string number = StrCat(slot);
    const std::string_view words[] = {"CLUSTER", "FLUSHSLOT", number};
    ctx.Effect(words, slot);
  });
}

// On a server that keeps no table for each slot.
void RemoveFromOneTable(CommandContext& ctx, Database& db, const SlotSet& slots) {
  std::vector<std::string> keys;
  db.ForEach([&](int, const Entry& entry) {
    if (slots.Contains(slots::HashSlot(entry.key()))) keys.emplace_back(entry.key());
  });
  for (const std::string& key : keys) {
    const std::string_view words[] = {"DEL", key};
    if (db.Delete(ctx.Hash(key), ctx.now_ms(), /*lazy=*/true)) ctx.Effect(words, /*slot=*/-1);
  }
}

}  // namespace

void Migration(CommandContext& ctx, Args args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  if (EqualsIgnoreCase(args[2], "IMPORT")) return Import(ctx, *state, args.subspan(3));
  if (EqualsIgnoreCase(args[2], "CANCEL")) return Cancel(ctx, *state, args);
  if (EqualsIgnoreCase(args[2], "STATUS")) return ShowTasks(ctx, args);
  ctx.reply().Error(kUnknownArgument);
}

void TrimSlots(CommandContext& ctx, Args args) {
  // Files and a primary's stream repeat what was allowed; a server alone may read those of a
  // cluster's node.
  const bool obeys =
      ctx.origin() == RequestOrigin::kAof || ctx.origin() == RequestOrigin::kReplication;
  const ClusterState* state = ctx.family<ClusterFamily>().state;
  if (!obeys && StateOrRefuse(ctx) == nullptr) return;
  if (!EqualsIgnoreCase(args[1], "RANGES")) return ctx.reply().Error("missing ranges argument");
  const std::optional<int64_t> count = ParseInt64(args[2]);
  if (!count.has_value()) return ctx.reply().Error(errors::kNotInteger);
  if (*count < 1 || *count > slots::kSlotCount ||
      args.size() != 3 + 2 * static_cast<size_t>(*count)) {
    return ctx.reply().Error("invalid number of ranges");
  }
  const std::optional<SlotSet> slots = ParseSlotRanges(ctx, args.subspan(3));
  if (!slots.has_value()) return;
  if (!obeys) {
    for (const slots::Slot slot : slots->ToVector()) {
      if (!state->IsMine(slot) && state->open_slots().Find(slot) == nullptr) continue;
      return ctx.reply().Error(StrCat("the slot ", slot, " is served by this node"));
    }
  }
  Keyspace& keyspace = ctx.keyspace();
  if (keyspace.cluster()) {
    RemoveSlots(ctx, *slots);
  } else {
    RemoveFromOneTable(ctx, ctx.db(), *slots);  // A cluster's other databases are newer than this.
  }
  ctx.reply().Ok();
}

void SlotsFlush(CommandContext& ctx, Args args) {
  const ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const bool has_mode =
      EqualsIgnoreCase(args.back(), "SYNC") || EqualsIgnoreCase(args.back(), "ASYNC");
  const Args ranges = args.subspan(1, args.size() - (has_mode ? 2 : 1));
  if (ranges.empty()) return ctx.reply().Error(WrongArity(ctx.command().full_name()));
  std::optional<SlotSet> slots = ParseSlotRanges(ctx, ranges);
  if (!slots.has_value()) return;
  const bool obeys =
      ctx.origin() == RequestOrigin::kAof || ctx.origin() == RequestOrigin::kReplication;
  if (!obeys) {
    *slots &= state->self_shard() == nullptr ? SlotSet() : state->self_shard()->slots;
    SlotSet held = *slots & state->fenced();
    for (const ledger::MovePlan& move : state->picture().decided->moves) {
      held |= *slots & move.slots;
    }
    // The keys would rise again where the slot goes.
    if (!held.empty()) {
      return ctx.reply().Error(StrCat("TRYAGAIN Slot ", *held.First(), " is moving"));
    }
  }
  RemoveSlots(ctx, *slots);
  const std::vector<slots::SlotRange> flushed = slots->Ranges();
  ctx.reply().Array(flushed.size());
  for (const slots::SlotRange& range : flushed) {
    ctx.reply().Array(2);
    ctx.reply().Integer(range.first);
    ctx.reply().Integer(range.last);
  }
}

}  // namespace slotmesh::node::cluster_commands
