// Whole databases: their names, their limits, and the life of their slots (SAFETY 31 to 33).
#include <algorithm>
#include <optional>
#include <vector>

#include "slots/database_text.h"
#include "slots/ledger/apply.h"
#include "slots/whole_slots.h"

namespace slotmesh::ledger {
namespace {

Verdict CheckTexts(const slots::DatabaseName& name, const slots::DatabaseLimit& limit) {
  if (std::max(name.user.size(), limit.policy.size()) <= kDatabaseTextBytesMax) return Unchanged();
  return Refuse(Refusal::kInvalid, "the user and the policy of a database have at most ",
                kDatabaseTextBytesMax, " bytes each");
}

// Returns the database in `slot` if it has that name. Otherwise returns null and sets *why.
slots::WholeDatabase* ExpectDatabase(View& view, slots::Slot slot, const slots::DatabaseName& name,
                                     Verdict* why) {
  for (slots::WholeDatabase& database : view.databases) {
    if (database.slot == slot && database.name == name) return &database;
  }
  *why = Refuse(Refusal::kUnknownDatabase, "there is no ", Describe(name));
  return nullptr;
}

// Never-used slots come first, so that a node which missed a deletion has the longest time to
// learn of it before the slot means another database.
std::optional<slots::Slot> PickSlot(const View& view) {
  if (const std::optional<slots::Slot> unused = view.NeverUsedSlots().First()) return unused;
  slots::SlotSet not_dropped;
  for (const Leftover& leftover : view.leftovers) not_dropped.Add(leftover.slot);
  for (const slots::Slot slot : view.retired) {
    if (!not_dropped.Contains(slot)) return slot;
  }
  return std::nullopt;
}

// Inserts into a list that is sorted by slot.
template <typename Item>
void InsertBySlot(std::vector<Item>& list, const Item& item) {
  const auto by_slot = [](const Item& a, const Item& b) { return a.slot < b.slot; };
  list.insert(std::upper_bound(list.begin(), list.end(), item, by_slot), item);
}

}  // namespace

Verdict Apply(View& view, const DatabaseCreated& change) {
  if (Verdict bad = CheckTexts(change.name, change.limit); !bad.ok()) return bad;
  if (view.FindDatabase(change.name) != nullptr) {
    return Refuse(Refusal::kDatabaseExists, Describe(change.name), " exists already");
  }
  slots::ShardInfo* shard = MutableShard(view, change.shard);
  if (shard == nullptr) {
    return Refuse(Refusal::kUnknownShard, "there is no shard ", change.shard.ToHex());
  }
  const std::optional<slots::Slot> slot = change.slot == 0 ? PickSlot(view) : change.slot;
  if (!slot.has_value()) {
    return Refuse(
        Refusal::kTooMany, "all ", slots::kWholeSlotCount, " slots for whole databases are in use",
        view.leftovers.empty() ? "" : ", some by deleted ones whose keys are not gone yet");
  }
  if (!slots::IsWholeSlot(*slot)) {
    return Refuse(Refusal::kInvalid, "slot ", *slot, " cannot hold a whole database");
  }
  if (change.slot != 0 && !view.NeverUsedSlots().Contains(*slot)) {
    return Refuse(Refusal::kSlotBusy, "slot ", *slot, " was given to another database");
  }
  std::erase(view.retired, *slot);
  shard->slots.Add(*slot);
  InsertBySlot(view.databases, {*slot, change.name, change.limit});
  return Changed();
}

Verdict Apply(View& view, const DatabaseDeleted& change) {
  Verdict why;
  if (ExpectDatabase(view, change.slot, change.name, &why) == nullptr) return why;
  slots::Slot moving = 0;
  const slots::SlotSet slot = slots::SlotSet::Of(change.slot, change.slot);
  if (const MovePlan* move = FindMoving(view, slot, &moving)) {
    const PlanId plan = move->plan;  // FinishMove destroys *move.
    FinishMove(view, plan, false, absl::StrCat(Describe(change.name), " was deleted"));
  }
  for (slots::ShardInfo& shard : view.map.shards) {
    if (!shard.slots.Contains(change.slot)) continue;
    shard.slots.Remove(change.slot);
    InsertBySlot(view.leftovers, {change.slot, shard.id, view.map.version.sequence + 1});
  }
  std::erase_if(view.databases, [&change](const slots::WholeDatabase& database) {
    return database.slot == change.slot;
  });
  view.retired.push_back(change.slot);
  return Changed();
}

Verdict Apply(View& view, const DatabaseLimited& change) {
  if (Verdict bad = CheckTexts(change.name, change.limit); !bad.ok()) return bad;
  Verdict why;
  slots::WholeDatabase* database = ExpectDatabase(view, change.slot, change.name, &why);
  if (database == nullptr) return why;
  if (database->limit == change.limit) return Unchanged();
  database->limit = change.limit;
  return Changed();
}

Verdict Apply(View& view, const DatabaseDropped& change) {
  const size_t erased = std::erase_if(view.leftovers, [&change](const Leftover& leftover) {
    return leftover.slot == change.slot && leftover.deleted_at == change.deleted_at;
  });
  return erased > 0 ? Changed() : Unchanged();
}

Verdict Apply(View& view, const NamespaceChanged& change) {
  const slots::UserNamespace& record = change.record;
  if (Verdict bad = CheckTexts({record.user}, record.limit); !bad.ok()) return bad;
  if (record.user.empty()) return Refuse(Refusal::kInvalid, "the shared databases have no user");
  const auto place =
      std::ranges::lower_bound(view.namespaces, record.user, {}, &slots::UserNamespace::user);
  const bool known = place != view.namespaces.end() && place->user == record.user;
  if (change.removed ? !known : known && *place == record) return Unchanged();
  if (change.removed) {
    view.namespaces.erase(place);
  } else if (known) {
    *place = record;
  } else if (view.namespaces.size() < kNamespacesMax) {
    view.namespaces.insert(place, record);
  } else {
    return Refuse(Refusal::kTooMany, "the cluster keeps ", kNamespacesMax,
                  " users apart already; release one with slotmesh database share");
  }
  return Changed();
}

}  // namespace slotmesh::ledger
