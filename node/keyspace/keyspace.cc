#include "node/keyspace/keyspace.h"

#include <algorithm>
#include <utility>

#include "node/data/hash.h"
#include "slots/base/check.h"

namespace slotmesh::node {

Keyspace::Keyspace(const Options& options) : database_count_(options.databases) {
  CHECK_GT(options.databases, 0);
  shared_.cluster = options.cluster;
  shared_.hash_seed = options.hash_seed;
  shared_.lfu_random = options.hash_seed | 1;
  for (int i = 0; i < options.databases; ++i) {
    databases_.push_back(std::make_unique<Database>(i, shared_));
  }
  if (options.cluster && options.databases <= slots::kSlotCount) {
    absent_ = std::make_unique<Database>(kAbsentDatabase, shared_, /*whole=*/true);
  }
}

std::unique_ptr<Database>& Keyspace::OwnerOf(int index) {
  CHECK(Has(index));
  if (index < database_count_) return databases_[index];
  const auto position = static_cast<size_t>(index - slots::kSlotCount);
  if (position >= whole_.size()) whole_.resize(position + 1);
  return whole_[position];
}

Database& Keyspace::Whole(int index) {
  CHECK(IsWhole(index));
  if (index == kAbsentDatabase) return *absent_;
  std::unique_ptr<Database>& database = OwnerOf(index);
  if (database == nullptr) database = std::make_unique<Database>(index, shared_, /*whole=*/true);
  return *database;
}

const Database& Keyspace::Whole(int index) const {
  CHECK(IsWhole(index));
  const auto position = static_cast<size_t>(index - slots::kSlotCount);
  return position < whole_.size() && whole_[position] != nullptr ? *whole_[position] : *absent_;
}

int Keyspace::NextIndex(int index) const {
  if (index + 1 < database_count_) return index + 1;
  const auto first = static_cast<size_t>(std::max(index + 1 - slots::kSlotCount, 0));
  for (size_t position = first; position < whole_.size(); ++position) {
    if (whole_[position] != nullptr) return whole_[position]->index();
  }
  return -1;
}

void Keyspace::set_access_policy(AccessPolicy policy) {
  shared_.access_policy = policy;
  for (const int index : indexes()) database(index).UpdateAccessPolicy();
  if (absent_ != nullptr) absent_->UpdateAccessPolicy();
}

HashedKey Keyspace::Hash(std::string_view key, int slot) const {
  return {key, HashBytes(key, shared_.hash_seed), shared_.cluster ? slot : 0};
}

void Keyspace::Flush() {
  for (const int index : indexes()) database(index).Flush();
  if (!cluster()) index_records_.Clear();
}

void Keyspace::LeaveToSystem() {
#if !__has_feature(address_sanitizer)  // It would call them leaks.
  for (const int index : indexes()) {
    for (std::unique_ptr<SlotTable>& table : database(index).tables_) (void)table.release();
  }
#endif
}

void Keyspace::TakeAll(Keyspace& from) {
  CHECK_EQ(from.database_count(), database_count());
  Flush();
  for (const int i : from.indexes()) {
    Database& source = from.database(i);
    if (source.record() && !database(i).record()) database(i).set_record(source.record());
    if (source.size() == 0) continue;
    for (int slot = source.first_slot(); slot < source.end_slot(); ++slot) {
      if (std::unique_ptr<SlotTable> table = source.TakeSlot(slot)) {
        database(i).AdoptSlot(std::move(table));
      }
    }
    if (shared_.touch_listener != nullptr) shared_.touch_listener->OnAllTouched(i, -1);
  }
}

void Keyspace::Swap(int a, int b) {
  CHECK(Has(a) && Has(b) && IsWhole(a) == IsWhole(b));
  Database& first = database(a);
  Database& second = database(b);
  if (shared_.touch_listener != nullptr) shared_.touch_listener->OnSwap(a, b);
  std::swap(OwnerOf(a), OwnerOf(b));
  first.Renumber(b);
  second.Renumber(a);
  std::swap(first.record_, second.record_);
  std::swap(first.access_policy_, second.access_policy_);
  if (shared_.extension_listener != nullptr) shared_.extension_listener->OnSwapped(a, b);
}

uint64_t Keyspace::size() const {
  uint64_t size = ordinary_size();
  for (const int index : whole_indexes()) size += database(index).size();
  return size;
}

uint64_t Keyspace::ordinary_size() const {
  uint64_t size = 0;
  for (const auto& database : databases_) size += database->size();
  return size;
}

std::optional<uint16_t> Keyspace::NextWalkEpoch(bool others_run) {
  if (shared_.walk_epoch == UINT16_MAX) {
    if (others_run) return std::nullopt;
    for (const int index : indexes()) {
      for (const auto& table : database(index).tables_) {
        if (table != nullptr) table->walk_epoch = 0;
      }
    }
    shared_.walk_epoch = 0;
  }
  return ++shared_.walk_epoch;
}

void Keyspace::Reclaim(std::unique_ptr<SlotTable> table) {
  if (shared_.reclaimer != nullptr) shared_.reclaimer->TakeTable(std::move(table));
}

void Keyspace::CheckInvariants() const {
  for (const int index : indexes()) {
    CHECK_EQ(database(index).index(), index);
    database(index).CheckInvariants();
  }
}

}  // namespace slotmesh::node
