#include "node/keyspace/relocator.h"

#include <algorithm>
#include <array>

#include "node/data/prefetch.h"

namespace slotmesh::node {
namespace {

constexpr uint32_t kPrefetchedBuckets = 12;

void PrefetchEntries(SlotTable& table, uint32_t first, MemoryMover& mover) {
  std::array<const void*, MemoryMover::kPrefetchedMax> entries;
  size_t count = 0;
  const uint32_t end = std::min(first + kPrefetchedBuckets, table.bucket_count());
  // A bucket's index is one of the hashes that it holds.
  for (uint32_t bucket = first; bucket < end; ++bucket) Prefetch(table.HeadOf(bucket));
  for (uint32_t bucket = first; bucket < end; ++bucket) {
    table.VisitBucket(bucket, [&](EntryTable::Position at) {
      if (count < entries.size()) entries[count++] = EntryTable::At(at);
    });
  }
  mover.Prefetch({entries.data(), count});
}

}  // namespace

bool Relocator::Step(MemoryMover& mover, absl::FunctionRef<bool()> out_of_time) {
  if (keyspace_.walking()) return false;
  do {
    if (!big_.empty()) {
      StepBig(mover);
    } else if (SlotTable* table = NextTable(); table != nullptr) {
      StepBucket(*table, mover);
    } else {
      database_ = 0;
      return true;
    }
  } while (!out_of_time());
  return false;
}

// The one of the next bucket; null at the end of the round.
SlotTable* Relocator::NextTable() {
  for (; database_ >= 0; database_ = keyspace_.NextIndex(database_)) {
    const Database& database = keyspace_.database(database_);
    slot_ = std::max(slot_, database.first_slot());
    for (; database.size() > 0 && slot_ < database.end_slot(); ++slot_) {
      SlotTable* table = database.table(slot_);
      if (table != nullptr && bucket_ < table->bucket_count()) return table;
      bucket_ = 0;
    }
    slot_ = 0;
    bucket_ = 0;
  }
  return nullptr;
}

void Relocator::StepBucket(SlotTable& table, MemoryMover& mover) {
  if (bucket_ % kPrefetchedBuckets == 0) PrefetchEntries(table, bucket_, mover);
  table.RelocateChain(bucket_, mover);
  table.VisitBucket(bucket_, [&](EntryTable::Position at) {
    const uint64_t moved_before = mover.moved();
    Entry* entry = mover.Move(EntryTable::At(at));
    EntryTable::Replace(at, entry);
    RelocationPlace place;
    entry->RelocateValue(mover, &place, database_);
    ++(mover.moved() != moved_before ? keys_moved_ : keys_stayed_);
    if (place.done) return;
    big_.push_back({.database = database_,
                    .slot = slot_,
                    .key = std::string(entry->key()),
                    .object = entry->object(),
                    .place = place});
  });
  ++bucket_;
}

void Relocator::StepBig(MemoryMover& mover) {
  Big& big = big_.back();
  const HashedKey key = keyspace_.Hash(big.key, big.slot);
  const SlotTable* table = keyspace_.database(big.database).table(big.slot);
  const EntryTable::Position at =
      table == nullptr ? EntryTable::Position() : table->Find(key.hash, key.bytes);
  Entry* entry = at ? EntryTable::At(at) : nullptr;
  // The key may have another value by now.
  if (entry == nullptr || entry->is_string() || entry->object() != big.object) {
    big_.pop_back();
    return;
  }
  entry->RelocateValue(mover, &big.place, big.database);
  big.object = entry->object();
  if (big.place.done) big_.pop_back();
}

}  // namespace slotmesh::node
