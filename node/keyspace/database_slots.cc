// The methods of Database that count, list, drop and hand over the keys of a slot.
#include <algorithm>
#include <utility>

#include "node/keyspace/database.h"
#include "node/keyspace/whole_table.h"
#include "slots/base/check.h"

namespace slotmesh::node {

uint64_t Database::bytes() const {
  SlotTable* table = whole() ? TableAt(0) : nullptr;
  if (table == nullptr) return 0;
  return WholeTable::Of(*table).account.Total() + table->MemoryUsage() + search_bytes_;
}

void Database::Remeasure(const HashedKey& key) {
  if (!whole()) return;
  if (const Entry* entry = FindRaw(key)) WholeTable::Of(*TableAt(0)).account.Open(key, entry);
}

uint64_t Database::slot_size(int slot) const {
  return HasSlot(slot) ? index_of_slots_.Count(slot - first_slot_) : 0;
}

int Database::NextSlotWithKeys(int slot) const {
  const int position = index_of_slots_.NextNonEmpty(std::max(slot - first_slot_, 0));
  return position < 0 ? -1 : first_slot_ + position;
}

void Database::Renumber(int index) {
  index_ = index;
  if (!whole()) return;
  first_slot_ = index;
  if (SlotTable* table = TableAt(0)) table->slot = static_cast<uint16_t>(index);
}

std::unique_ptr<SlotTable> Database::Unlink(int slot) {
  if (table(slot) == nullptr) return nullptr;
  const int position = slot - first_slot_;
  std::unique_ptr<SlotTable> table = std::move(tables_[position]);
  index_of_slots_.Add(position, -static_cast<int64_t>(table->size()));
  index_of_expiring_.Add(position, -static_cast<int64_t>(table->expiring));
  with_expiring_parts_ -= table->with_expiring_parts;
  table_bytes_ -= table->CountedBytes();
  if (shared_.extension_listener != nullptr)
    shared_.extension_listener->OnSlotUnlinked(index_, slot);
  return table;
}

void Database::DetachTable(int slot) {
  std::unique_ptr<SlotTable> table = Unlink(slot);
  if (table == nullptr) return;
  if (shared_.change_guard != nullptr) shared_.change_guard->OnDetached(*this, table);
  if (table != nullptr && shared_.reclaimer != nullptr) {
    shared_.reclaimer->TakeTable(std::move(table));
  }
}

void Database::Flush() {
  if (shared_.touch_listener != nullptr) shared_.touch_listener->OnFlush(index_);
  if (never_used()) return;  // A node may have thousands of these, each with 16,384 slots.
  for (int slot = first_slot(); slot < end_slot(); ++slot) DetachTable(slot);
}

void Database::FlushSlot(int slot) {
  if (!HasSlot(slot)) return;
  DetachTable(slot);
  if (shared_.touch_listener == nullptr) return;
  shared_.touch_listener->OnAllTouched(index_, whole() ? -1 : slot);
}

void Database::FlushSlots(const slots::SlotSet& slots) {
  if (whole()) {
    if (slots.NextFrom(first_slot_) == first_slot_) FlushSlot(first_slot_);
    return;
  }
  slots.ForEach([this](slots::Slot slot) { DetachTable(slot); });
  if (shared_.touch_listener != nullptr) shared_.touch_listener->OnSlotsTouched(index_, slots);
}

std::unique_ptr<SlotTable> Database::TakeSlot(int slot) {
  std::unique_ptr<SlotTable> table = Unlink(slot);
  CHECK(table == nullptr || !table->walking());
  return table;
}

void Database::AdoptSlot(std::unique_ptr<SlotTable> table) {
  CHECK_EQ(table->seed(), shared_.hash_seed);
  CHECK(HasSlot(table->slot) && !table->walking());
  if (tables_.empty()) tables_.resize(slot_count_);
  DetachTable(table->slot);
  const int position = PositionOf(*table);
  table->walk_epoch = shared_.walk_epoch;  // No walk that runs looks at it.
  index_of_slots_.Add(position, static_cast<int64_t>(table->size()));
  index_of_expiring_.Add(position, static_cast<int64_t>(table->expiring));
  with_expiring_parts_ += table->with_expiring_parts;
  table_bytes_ += table->CountedBytes();
  tables_[position] = std::move(table);
  if (shared_.extension_listener != nullptr)
    shared_.extension_listener->OnSlotLinked(index_, first_slot_ + position);
  if (shared_.touch_listener == nullptr) return;
  shared_.touch_listener->OnSlotAdopted(index_, first_slot_ + position);
}

void Database::KeysInSlot(int slot, size_t max, UnixMillis now,
                          absl::FunctionRef<void(const Entry&)> visit) const {
  const SlotTable* table = this->table(slot);
  if (table == nullptr || max == 0) return;
  uint64_t cursor = 0;
  do {
    cursor = table->Scan(cursor, [&](const Entry& entry) {
      if (max == 0 || entry.IsExpired(now)) return;
      --max;
      visit(entry);
    });
  } while (cursor != 0 && max > 0);
}

}  // namespace slotmesh::node
