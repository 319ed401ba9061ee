// Findings about slots: unassigned, moving, with stranded keys, or unevenly spread.
#include <algorithm>
#include <cmath>

#include "admin/diagnosis/check_parts.h"
#include "admin/view/ownership_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::check {
namespace {

using slots::ShardInfo;
using slots::SlotSet;

// A move that takes longer than this deserves a look, even if it makes progress.
constexpr absl::Duration kLongMove = absl::Minutes(10);
// A shard this far from the mean number of slots makes the cluster uneven.
constexpr double kUnevenPercent = 20;

void CheckCoverage(const ClusterView& view, Findings* out) {
  if (view.map->assigned_slots() == slots::kSlotCount) return;
  SlotSet owned;
  for (const ShardInfo& shard : view.map->data().shards) owned |= shard.slots;
  const SlotSet missing = owned.Complement();
  Finding finding{.severity = Severity::kError,
                  .state = State::kSlotsUnassigned,
                  .cause = StrCat("no shard owns ", NameOwned(view, missing)),
                  .consequence = Unserved(view, missing),
                  .advice = "Give them to the live primaries",
                  .command = Slotmesh(view, "rebalance")};
  if (view.map->assigned_slots() == 0 && Shows(view, view.myself, Symptom::kCopyRetained)) {
    finding.state = State::kCopyRetained;
    finding.node = view.myself;
    finding.cause = StrCat("this node was removed from its cluster, and retains its copy of ",
                           Counted(KeysOf(view, view.myself), "key"),
                           ", because no member of its shard has confirmed another");
    finding.consequence = "It may be the last copy, or a stale one. Nobody serves it.";
    // This node cannot know what its former cluster has written since, so no step overwrites a key.
    finding.advice = StrCat(
        "First start the shard's other members. If the shard then serves with all its data, "
        "FLUSHALL removes this copy. If keys are lost for good, let this node serve the copy, and "
        "run ",
        Slotmesh(view, "backup now --to FOLDER"),
        ". In the former cluster, give up the shard if it is still down, and run slotmesh restore "
        "FOLDER --match '*' --keep-existing --node MEMBER. That overwrites no key, but brings back "
        "those that clients have deleted since. To serve the copy");
    finding.command =
        Call(view, view.myself, StrCat("CLUSTER ADDSLOTSRANGE 0 ", slots::kSlotCount - 1));
  } else if (view.map->assigned_slots() == 0) {
    finding.state = State::kNotFormed;
    finding.advice =
        StrCat("To form a new cluster, run slotmesh create HOST:PORT... To join an existing one, ",
               "run slotmesh add-node ", ShellWord(Address(view, view.myself)), " --node MEMBER");
    if (!view.activity.empty()) {
      finding.advice = StrCat("The cluster forms itself. At the moment: ", view.activity, ".");
    }
    finding.command.clear();
  }
  out->push_back(std::move(finding));
}

std::string MoveDatabase(const ClusterView& view, const slots::DatabaseName& name,
                         const slots::NodeId& to) {
  const std::string user = name.user.empty() ? "" : StrCat(" --user ", ShellWord(name.user));
  return Slotmesh(view, StrCat("database move ", name.number, user, " --to"), to);
}

void CheckMove(const ClusterView& view, const MoveState& move, Findings* out) {
  const ShardInfo* const source = view.map->FindShard(move.from);
  const ShardInfo* const target = view.map->FindShard(move.to);
  const bool ended = move.stage == MoveStage::kCommitted || move.stage == MoveStage::kAborted;
  if (ended || source == nullptr || target == nullptr) return;
  Finding finding{
      .state = State::kSlotsMoving,
      .node = source->primary,
      .cause = StrCat("the move of ", NameOwned(view, move.slots), " from ",
                      Address(view, source->primary), " to ", Address(view, target->primary),
                      " has sent ", Counted(move.keys, "key"), " in ",
                      absl::FormatDuration(absl::Trunc(move.age, absl::Seconds(1))))};
  if (move.stalled) {
    finding.state = State::kMoveStalled;
    finding.cause += ", and makes no progress";
  }
  if ((move.stalled || move.age > kLongMove) && IsOnline(view, source->primary)) {
    finding.severity = Severity::kWarning;
    finding.consequence = "The source still owns the slots. The target uses memory for their copy.";
    if (move.stalled && Shows(view, source->primary, Symptom::kSlotsFenced)) {
      finding.severity = Severity::kError;
      finding.consequence = "Writes to these slots wait, and then fail with TRYAGAIN.";
    }
    if (const slots::WholeDatabase* database = view.FindDatabase(move.slots.First().value_or(0))) {
      finding.advice = "To cancel the move, which loses no key";
      finding.command = MoveDatabase(view, database->name, source->primary);
    } else {
      finding.advice = "To cancel the moves of that source, which loses no key";
      finding.command = Call(view, source->primary, "CLUSTER CANCELSLOTMIGRATIONS");
    }
  }
  out->push_back(std::move(finding));
}

void CheckOpenSlots(const ClusterView& view, Findings* out) {
  if (view.open_slots.empty()) return;
  out->push_back(
      {.severity = Severity::kWarning,
       .state = State::kSlotsOpen,
       .cause = StrCat("a key-by-key move of ", NameOwned(view, view.open_slots), " is open"),
       .consequence = "Clients get ASK and TRYAGAIN for keys in these slots.",
       .advice = "If no tool is moving them at the moment, finish the move",
       .command = StrCat("redis-cli --cluster fix ", ShellWord(Address(view, view.myself)))});
}

void CheckStrandedKeys(const ClusterView& view, Findings* out) {
  for (const ShardInfo& shard : view.map->data().shards) {
    if (!Shows(view, shard.primary, Symptom::kKeysStranded)) continue;
    out->push_back(
        {.severity = Severity::kWarning,
         .state = State::kKeysStranded,
         .node = shard.primary,
         .cause =
             StrCat(Address(view, shard.primary), " holds keys of slots that other shards own"),
         .consequence =
             "No client can reach those keys. A move of their slots to this node deletes them.",
         .advice =
             "If they are outdated copies from an old file, add --discard. If CLUSTER SETSLOT has "
             "left them behind, send them to their owners, which overwrites nothing",
         .command = Slotmesh(view, "recover-keys", shard.primary)});
  }
}

void CheckBalance(const ClusterView& view, Findings* out) {
  std::vector<const ShardInfo*> shards;
  for (const ShardInfo& shard : view.map->data().shards) {
    if (shard.primary.is_zero() || !IsOnline(view, shard.primary)) continue;
    // Rebalance leaves out a primary that lacks a required module.
    if (view.StateOf(shard.primary).lacked_modules.empty()) shards.push_back(&shard);
  }
  // The slots are uneven on purpose with whole databases, and if the cluster evens out its load.
  // Only a shard that owns nothing then deserves a note.
  if ((view.balances_load || !view.databases.empty()) &&
      std::ranges::none_of(shards, [](const ShardInfo* shard) { return shard->slots.empty(); })) {
    return;
  }
  if (shards.size() < 2) return;
  int owned = 0;
  for (const ShardInfo* const shard : shards) owned += shard->slots.HashSlots().count();
  if (owned == 0) return;
  const double mean = static_cast<double>(owned) / static_cast<double>(shards.size());
  const auto distance = [mean](const ShardInfo* shard) {
    return std::abs(shard->slots.HashSlots().count() - mean);
  };
  const ShardInfo* const farthest = *std::max_element(
      shards.begin(), shards.end(),
      [&](const ShardInfo* a, const ShardInfo* b) { return distance(a) < distance(b); });
  if (100 * distance(farthest) / mean < kUnevenPercent) return;
  out->push_back(
      {.state = State::kSlotsUneven,
       .node = farthest->primary,
       .cause =
           StrCat(Address(view, farthest->primary), " owns ", farthest->slots.HashSlots().count(),
                  " slots, the mean is ", static_cast<int>(mean)),
       .advice = "That is intended after a rebalance by memory or CPU. To see the moves that would "
                 "even out the slots",
       .command = Slotmesh(view, "rebalance --dry-run")});
}

}  // namespace

void CheckSlots(const ClusterView& view, Findings* out) {
  CheckCoverage(view, out);
  for (const MoveState& move : view.moves) CheckMove(view, move, out);
  CheckOpenSlots(view, out);
  CheckStrandedKeys(view, out);
  CheckBalance(view, out);
}

}  // namespace slotmesh::admin::check
