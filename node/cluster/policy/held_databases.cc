#include "node/cluster/policy/held_databases.h"

#include <utility>
#include <variant>

#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::node {
namespace {

// A log with databases cannot join another, so a lone node waits until it serves all hash slots. A
// log of several members that holds keys cannot join another anyway. Its primaries restore at once,
// usually before the cluster is up and a client's first write can take one of their slots.
bool MayRestore(const HeldDatabases::Input& input) {
  return input.map.data().nodes.size() > 1 || input.map.assigned_slots() == slots::kSlotCount;
}

ledger::DatabaseCreated Restoration(const HeldDatabases::Input& input, const slots::ShardId& shard,
                                    slots::Slot slot) {
  ledger::DatabaseCreated created{.shard = shard, .slot = slot};
  const slots::WholeDatabase* record = input.record_of(slot);
  // The ledger would refuse a text that is too long, and the keys would never be served.
  if (record != nullptr && record->limit.policy.size() <= ledger::kDatabaseTextBytesMax) {
    created.limit = record->limit;
  }
  if (record != nullptr && record->name.user.size() <= ledger::kDatabaseTextBytesMax &&
      input.decided.FindDatabase(record->name) == nullptr) {
    created.name = record->name;
    return created;
  }
  created.name = {std::string(HeldDatabases::kRecoveredUser),
                  static_cast<uint32_t>(slot - slots::kSlotCount)};
  while (input.decided.FindDatabase(created.name) != nullptr) ++created.name.number;
  return created;
}

// Null if the shard has nothing to confirm.
const ledger::Leftover* FindLeftover(const ledger::View& decided, const slots::ShardId& shard) {
  for (const ledger::Leftover& leftover : decided.leftovers) {
    if (leftover.shard == shard) return &leftover;
  }
  return nullptr;
}

}  // namespace

HeldDatabases::Output HeldDatabases::Step(const Input& input) {
  Output out;
  const slots::ShardInfo* own = input.map.ShardOf(input.self.node);
  // A replica's keys are its primary's. A view that does not name this process may be so old that
  // it lacks a database, or shows a slot as retired that is in use again.
  if (own == nullptr || own->primary != input.self.node || own->primary_boot != input.self.boot ||
      input.decided.seal.has_value()) {
    return out;
  }
  slots::SlotSet unserved = input.held - own->slots;
  for (const slots::Slot slot : input.decided.retired) {
    if (unserved.Contains(slot)) out.drop.Add(slot);
  }
  unserved -= out.drop;
  NoteUnserved(unserved, input.now_ms, &out);

  const std::optional<slots::Slot> restored =
      unserved.empty() ? std::nullopt : (unserved & input.decided.NeverUsedSlots()).First();
  const ledger::Leftover* leftover = FindLeftover(input.decided, own->id);
  if (restored.has_value() && MayRestore(input)) {
    Propose(Restoration(input, own->id, *restored), input.now_ms, &out);
  } else if (leftover != nullptr && out.drop.empty() && input.drops_are_durable()) {
    Propose(ledger::DatabaseDropped{leftover->slot, leftover->deleted_at}, input.now_ms, &out);
  }
  return out;
}

void HeldDatabases::Propose(ledger::Change change, int64_t now_ms, Output* out) {
  const bool repeats = proposed_ == change;
  if (repeats && now_ms < retry_at_ms_) return;
  retry_at_ms_ = now_ms + kRetryMillis;
  const auto* created = std::get_if<ledger::DatabaseCreated>(&change);
  if (created != nullptr && !repeats) {
    out->warnings.push_back(StrCat("This node holds the keys of a whole database that the cluster ",
                                   "does not know (slot ", created->slot, "). It restores them as ",
                                   slots::Describe(created->name)));
  }
  proposed_ = change;
  out->proposal = std::move(change);
}

void HeldDatabases::NoteUnserved(const slots::SlotSet& unserved, int64_t now_ms, Output* out) {
  if (!unserved_.ContainsAll(unserved)) note_at_ms_ = now_ms + kNoteAfterMillis;
  unserved_ = unserved;
  if (!note_at_ms_.has_value() || now_ms < *note_at_ms_) return;
  note_at_ms_.reset();
  if (unserved.empty()) return;
  out->warnings.push_back(StrCat(
      "This node holds keys of whole databases that it does not serve (slots ", unserved.ToString(),
      "). It restores them once it is part of a cluster, unless another database has their "
      "slot. CLUSTER FLUSHSLOT removes them"));
}

}  // namespace slotmesh::node
