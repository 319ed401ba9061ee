#include "node/snapshot/unsaved_entries.h"

#include <algorithm>
#include <utility>

namespace slotmesh::node {

UnsavedEntries::UnsavedEntries(Keyspace& keyspace, const std::optional<slots::SlotSet>& slots,
                               uint16_t epoch)
    : keyspace_(keyspace), slots_(slots), epoch_(epoch) {
  for (const int index : keyspace_.indexes()) {
    Database& database = keyspace_.database(index);
    if (database.whole() && slots_ && !slots_->Contains(static_cast<slots::Slot>(index))) continue;
    databases_.push_back({&database, index});
  }
}

UnsavedEntries::~UnsavedEntries() {
  while (!detached_.empty()) ReclaimLastDetached();
  if (database_ == databases_.size()) return;
  ForEachTable([](int /*database*/, SlotTable& table) {
    if (table.walking()) table.EndWalk(/*finished=*/false);
  });
}

bool UnsavedEntries::Covers(const Database& database, int slot) const {
  if (database.whole()) return FindHome(database) != nullptr;
  return !slots_ || slots_->Contains(static_cast<slots::Slot>(slot));
}

bool UnsavedEntries::CoversWholeIn(const slots::SlotSet& slots) const {
  return std::any_of(databases_.begin(), databases_.end(), [&](const Home& home) {
    return home.database->whole() &&
           slots.Contains(static_cast<slots::Slot>(home.database->first_slot()));
  });
}

const UnsavedEntries::Home* UnsavedEntries::FindHome(const Database& database) const {
  const auto at = std::find_if(databases_.begin(), databases_.end(),
                               [&](const Home& home) { return home.database == &database; });
  return at == databases_.end() ? nullptr : &*at;
}

SnapshotItem UnsavedEntries::ItemOf(int database, const SlotTable& table,
                                    const Entry& entry) const {
  return {database, keyspace_.IsWhole(database) ? database : table.slot, entry};
}

int UnsavedEntries::NextCovered(const Database& database, int slot) const {
  if (database.never_used()) return database.end_slot();
  if (!slots_ || database.whole()) return std::max(slot, database.first_slot());
  const std::optional<slots::Slot> next = slots_->NextFrom(slot);
  return next && database.HasSlot(*next) ? *next : database.end_slot();
}

void UnsavedEntries::ForEachTable(absl::FunctionRef<void(int database, SlotTable&)> visit) const {
  for (const auto& [database, index] : databases_) {
    for (int slot = NextCovered(*database, 0); slot < database->end_slot();
         slot = NextCovered(*database, slot + 1)) {
      if (SlotTable* table = database->table(slot)) visit(index, *table);
    }
  }
}

// A table with this epoch that is not being walked is finished, or was made after the cut.
bool UnsavedEntries::Join(SlotTable& table) const {
  if (table.walk_epoch < epoch_) {
    table.walk_epoch = epoch_;
    table.BeginWalk();
  }
  return table.walking();
}

std::optional<SnapshotItem> UnsavedEntries::Take(const Database& database, SlotTable& table,
                                                 uint64_t hash, const Entry* entry) {
  if (!Join(table) || !table.TakeUnsaved(hash, entry)) return std::nullopt;
  return ItemOf(FindHome(database)->index, table, *entry);
}

void UnsavedEntries::Adopt(const Database& database, std::unique_ptr<SlotTable>& table,
                           bool in_use) {
  if (!Join(*table) && !in_use) return;
  const int home = FindHome(database)->index;
  const bool current = database_ < databases_.size() && databases_[database_].index == home &&
                       table->slot == database.first_slot() + slot_;
  // Another table may take the place of the current one.
  detached_.push_back({std::move(table), home, current ? std::exchange(cursor_, 0) : 0});
}

void UnsavedEntries::ReclaimLastDetached() {
  std::unique_ptr<SlotTable> table = std::move(detached_.back().table);
  detached_.pop_back();
  if (table->walking()) table->EndWalk(/*finished=*/false);
  keyspace_.Reclaim(std::move(table));
}

bool UnsavedEntries::StepDetached(Visit visit) {
  if (detached_.empty()) return false;
  Detached& detached = detached_.back();
  SlotTable& table = *detached.table;
  if (!table.walking()) {
    ReclaimLastDetached();
    return true;
  }
  detached.cursor = table.WalkStep(
      detached.cursor, [&](const Entry& entry) { visit(ItemOf(detached.database, table, entry)); });
  if (detached.cursor == 0) table.EndWalk(/*finished=*/true);
  return true;
}

bool UnsavedEntries::StepTable(Visit visit) {
  constexpr int kSkippedSlotsMax = 512;
  for (int i = 0; i < kSkippedSlotsMax && database_ < databases_.size(); ++i) {
    const Home& home = databases_[database_];
    const Database& database = *home.database;
    const int slot = NextCovered(database, database.first_slot() + slot_);
    slot_ = slot - database.first_slot();
    if (slot == database.end_slot()) {
      ++database_;
      slot_ = 0;
      continue;
    }
    SlotTable* table = database.table(slot);
    if (table == nullptr || !Join(*table)) {
      ++slot_;
      cursor_ = 0;
      continue;
    }
    cursor_ = table->WalkStep(
        cursor_, [&](const Entry& entry) { visit(ItemOf(home.index, *table, entry)); });
    if (cursor_ == 0) {
      table->EndWalk(/*finished=*/true);
      ++slot_;
    }
    return true;
  }
  return database_ < databases_.size();
}

void UnsavedEntries::ForEach(Visit visit) const {
  const auto visit_table = [&](int database, const SlotTable& table) {
    const auto visit_entry = [&](const Entry& entry) { visit(ItemOf(database, table, entry)); };
    if (table.walk_epoch < epoch_) {
      table.ForEach(visit_entry);
    } else if (table.walking()) {
      table.ForEachUnsaved(visit_entry);
    }
  };
  for (const Detached& detached : detached_) visit_table(detached.database, *detached.table);
  ForEachTable(visit_table);
}

void UnsavedEntries::ForEachPresent(Visit visit) const {
  ForEachTable([&](int database, const SlotTable& table) {
    table.ForEach([&](const Entry& entry) { visit(ItemOf(database, table, entry)); });
  });
}

}  // namespace slotmesh::node
