// CLUSTER subcommands of atomic slot moves: plans and aborts go to the ledger, the migration
// manager does what it decides.
#include "node/cluster/commands/cluster_migrations.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/cluster/commands/cluster_family.h"
#include "node/cluster/commands/cluster_propose.h"
#include "node/cluster/link/decision_status.h"
#include "node/cluster/migration/migration_history.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {

absl::StatusOr<ledger::MoveSide> SideOfMove(ClusterState& state, const slots::ShardId& shard) {
  const slots::ShardInfo* side = state.map().FindShard(shard);
  if (side == nullptr) return absl::NotFoundError("There is no such shard any more");
  // Of itself a node knows it before the ledger does.
  const slots::BootId boot = side->primary == state.self_id()
                                 ? state.link().boot()
                                 : state.picture().decided->BootOf(side->primary);
  if (side->primary_boot != boot) {
    return absl::AbortedError(
        StrCat("Node ", side->primary.ToHex(), " was restarted and does not lead its shard yet"));
  }
  return ledger::MoveSide{side->id, side->epoch, boot};
}

namespace cluster_commands {
namespace {

using slots::SlotSet;

constexpr char kNotPrimary[] = "Slot migration can only be used on primary nodes.";

// Proposals of one request: one after the other, the client's reply behind the last one.
struct Proposals {
  ControlLink& link;
  ControlLink::Done done;
  std::vector<ledger::Change> changes;
  // Of plans: what one came to decides about the rest.
  bool all_or_none = false;
  size_t next = 0;
};

// Takes back the plans that were proposed, that with the bad answer included: it may still come.
void TakeBack(const Proposals& proposals) {
  for (size_t i = 0; i <= proposals.next; ++i) {
    const ledger::PlanId plan = std::get<ledger::MovePlanned>(proposals.changes[i]).plan;
    proposals.link.Propose(
        ledger::MoveAborted{plan, "another move of the same request was refused"},
        [](const absl::Status&) {});
  }
}

void ProposeNext(const std::shared_ptr<Proposals>& proposals) {
  if (proposals->next == proposals->changes.size()) {
    return proposals->done(absl::OkStatus());
  }
  proposals->link.Propose(
      proposals->changes[proposals->next], [proposals](const absl::Status& status) {
        // An abort that is refused comes too late: the move has ended.
        const bool fine = proposals->all_or_none ? status.ok() : !absl::IsUnavailable(status);
        if (fine) {
          ++proposals->next;
          return ProposeNext(proposals);
        }
        if (proposals->all_or_none) TakeBack(*proposals);
        proposals->done(status);
      });
}

// This node's shard if it is its primary, else null with the refusal in the reply.
const slots::ShardInfo* OwnShardOrRefuse(CommandContext& ctx, const ClusterState& state) {
  const slots::ShardInfo* shard = state.self_shard();
  if (shard != nullptr && shard->primary == state.self_id()) return shard;
  ctx.reply().Error(kNotPrimary);
  return nullptr;
}

// One "SLOTSRANGE first last [first last ...] NODE id" of a request.
struct Wish {
  SlotSet slots;
  slots::ShardId target;
  ledger::PlanId plan;
};

class WishParser {
 public:
  WishParser(CommandContext& ctx, const ClusterState& state, const slots::ShardInfo& own, Args args)
      : ctx_(ctx), state_(state), own_(own), words_(args) {}

  // Nothing with the refusal in the reply.
  std::optional<std::vector<Wish>> Parse() {
    std::vector<Wish> wishes;
    SlotSet seen;
    while (!words_.empty()) {
      Wish wish;
      if (!ParseRanges(&wish.slots) || !CheckOwned(wish.slots)) return std::nullopt;
      if (seen.Intersects(wish.slots)) return Refuse("Slot ranges in migrations overlap");
      seen |= wish.slots;
      if (!ParseTarget(&wish)) return std::nullopt;
      wishes.push_back(std::move(wish));
    }
    return wishes;
  }

 private:
  std::nullopt_t Refuse(std::string_view error) {
    ctx_.reply().Error(error);
    return std::nullopt;
  }
  bool Fail(std::string_view error) {
    ctx_.reply().Error(error);
    return false;
  }

  bool ParseRanges(SlotSet* slots) {
    // valkey-cli 9.1 sends the word with its terminating zero, and Valkey compares up to there.
    const std::string_view word = words_[0].substr(0, words_[0].find('\0'));
    if (!EqualsIgnoreCase(word, "SLOTSRANGE")) return Fail(errors::kSyntax);
    words_.remove_prefix(1);
    while (!words_.empty() && ParseInt64(words_[0]).has_value()) {
      const std::optional<slots::Slot> first = ParseSlot(ctx_, words_[0]);
      if (!first.has_value()) return false;
      if (words_.size() < 2) return Fail("No end slot for final slot range");
      const std::optional<slots::Slot> last = ParseSlot(ctx_, words_[1]);
      if (!last.has_value()) return false;
      if (*first > *last) {
        return Fail(
            StrCat("Start slot number ", *first, " is greater than end slot number ", *last, "."));
      }
      const SlotSet range = SlotSet::Of(*first, *last);
      if (slots->Intersects(range)) {
        return Fail(StrCat("Slot range ", *first, "-", *last, " overlaps with a previous range."));
      }
      *slots |= range;
      words_.remove_prefix(2);
    }
    return !slots->empty() || Fail("No slot ranges specified");
  }

  bool CheckOwned(const SlotSet& slots) {
    const SlotSet missing = slots - own_.slots;
    for (const slots::Slot slot : missing.ToVector()) {
      if (state_.map().Owner(slot) == nullptr) {
        return Fail(StrCat("Slot ", slot, " has no node served."));
      }
    }
    if (!missing.empty()) return Fail("Slots are not served by this node.");
    for (const ledger::MovePlan& move : state_.picture().decided->moves) {
      const SlotSet moving = move.slots & slots;
      if (!moving.empty())
        return Fail(StrCat("I am already migrating slot ", *moving.First(), "."));
    }
    return true;
  }

  bool ParseTarget(Wish* wish) {
    if (words_.size() < 2 || !EqualsIgnoreCase(words_[0], "NODE")) return Fail(errors::kSyntax);
    const std::string_view name = words_[1];
    words_.remove_prefix(2);
    if (name.size() != slots::NodeId::kHexLength) {
      return Fail(StrCat("Invalid node name: ", name));
    }
    const std::optional<slots::NodeId> id = slots::NodeId::FromHex(name);
    if (!id.has_value() || state_.map().FindNode(*id) == nullptr) {
      return Fail(StrCat("Unknown node name: ", name));
    }
    if (*id == state_.self_id()) return Fail("Target node can not be this node.");
    const slots::ShardInfo* target = state_.map().ShardOf(*id);
    if (target == nullptr || target->primary != *id) return Fail("Target node is not a primary");
    wish->target = target->id;
    wish->plan = ledger::PlanId::Random(ctx_.random());
    return true;
  }

  CommandContext& ctx_;
  const ClusterState& state_;
  const slots::ShardInfo& own_;
  Args words_;
};

absl::StatusOr<std::vector<ledger::Change>> PlansOf(ClusterState& state,
                                                    const std::vector<Wish>& wishes) {
  const slots::ShardInfo* own = state.self_shard();
  if (own == nullptr || own->primary != state.self_id()) {
    return absl::FailedPreconditionError(kNotPrimary);
  }
  const absl::StatusOr<ledger::MoveSide> source = SideOfMove(state, own->id);
  if (!source.ok()) return source.status();
  std::vector<ledger::Change> plans;
  for (const Wish& wish : wishes) {
    const absl::StatusOr<ledger::MoveSide> target = SideOfMove(state, wish.target);
    if (!target.ok()) return target.status();
    plans.push_back(ledger::MovePlanned{wish.plan, wish.slots, *source, *target});
  }
  return plans;
}

// What was proposed and refused is not tried again: the answer is the client's.
Proposing ProposingOnce(ClusterState& state, std::vector<ledger::Change> plans) {
  return [&state, plans = std::move(plans)](const ControlLink::Done& done) {
    const auto answer = [done](const absl::Status& status) {
      done(status.ok() ? status : WithStatusCode(absl::StatusCode::kInternal, status));
    };
    ProposeNext(
        std::make_shared<Proposals>(Proposals{state.link(), answer, plans, /*all_or_none=*/true}));
  };
}

void ReplyRecord(Reply& reply, const MigrationRecord& record) {
  constexpr size_t kFields = 12;
  reply.Map(kFields);
  const auto text = [&](std::string_view name, std::string_view value) {
    reply.Bulk(name);
    reply.Bulk(value);
  };
  const auto number = [&](std::string_view name, int64_t value) {
    reply.Bulk(name);
    reply.Integer(value);
  };
  text("name", record.plan.ToHex());
  text("operation", record.exporting ? "EXPORT" : "IMPORT");
  text("slot_ranges", RangesText(record.slots));
  text("target_node", record.target.ToHex());
  text("source_node", record.source.ToHex());
  number("create_time", record.created_ms / kMillisPerSecond);
  number("last_update_time", record.updated_ms / kMillisPerSecond);
  number("last_ack_time", record.last_ack_ms / kMillisPerSecond);
  // In Valkey only the source reports a cancellation. The target's import has failed.
  const bool cancelled_import = !record.exporting && record.stage == MoveStage::kCancelled;
  text("state", MoveStageName(cancelled_import ? MoveStage::kFailed : record.stage));
  text("message", record.message);
  number("cow_size", static_cast<int64_t>(record.cow_bytes));
  number("remaining_repl_size", static_cast<int64_t>(record.remaining_bytes));
}

}  // namespace

std::string RangesText(const SlotSet& slots) {
  std::string text;
  for (const slots::SlotRange& range : slots.HashSlots().Ranges()) {
    absl::StrAppend(&text, text.empty() ? "" : " ", range.first, "-", range.last);
  }
  return text;
}

void MigrateSlots(CommandContext& ctx, Args args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const slots::ShardInfo* own = OwnShardOrRefuse(ctx, *state);
  if (own == nullptr) return;
  if (state->picture().data_missing) {
    return ctx.reply().Error("This node came up without the data of its slots");
  }
  std::optional<std::vector<Wish>> wishes = WishParser(ctx, *state, *own, args.subspan(2)).Parse();
  if (!wishes.has_value()) return;
  ProposeOnceFormed(ctx, *state,
                    [state, wishes = *std::move(wishes)](bool) -> absl::StatusOr<Proposing> {
                      absl::StatusOr<std::vector<ledger::Change>> plans = PlansOf(*state, wishes);
                      if (!plans.ok()) return plans.status();
                      return ProposingOnce(*state, *std::move(plans));
                    });
}

void CancelSlotMigrations(CommandContext& ctx, Args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const slots::ShardInfo* own = state->self_shard();
  std::vector<ledger::Change> aborts;
  for (const ledger::MovePlan& move : state->picture().decided->moves) {
    if (own == nullptr || move.source.shard != own->id || !MovesHashSlots(move)) continue;
    aborts.push_back(ledger::MoveAborted{move.plan, std::string(kCancelReason)});
  }
  if (own != nullptr && aborts.empty()) return ctx.reply().Error("No migrations ongoing");
  if (OwnShardOrRefuse(ctx, *state) == nullptr || RefusedWhereItCannotWait(ctx)) return;
  ProposeNext(std::make_shared<Proposals>(
      Proposals{state->link(), ReplyWhenDecided(ctx), std::move(aborts), /*all_or_none=*/false}));
}

void GetSlotMigrations(CommandContext& ctx, Args) {
  if (StateOrRefuse(ctx) == nullptr) return;
  const MigrationHistory* history = ctx.family<ClusterFamily>().migrations;
  if (history == nullptr) return ctx.reply().EmptyArray();
  const Reply::Deferred array = ctx.reply().DeferArray();
  int64_t ended_left = ctx.engine().config.cluster_slot_migration_log_max_len;
  size_t shown = 0;
  for (const MigrationRecord& record : history->records()) {
    if (!MovesHashSlots(record)) continue;
    if (HasEnded(record.stage) && ended_left-- <= 0) continue;
    ReplyRecord(ctx.reply(), record);
    ++shown;
  }
  ctx.reply().Finish(array, shown);
}

}  // namespace cluster_commands
}  // namespace slotmesh::node
