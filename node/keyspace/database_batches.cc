// What a batch of requests has fetched before the first of them runs.
#include "node/data/prefetch.h"
#include "node/keyspace/database.h"

namespace slotmesh::node {
namespace {

// The size of an entry's header and of a short value, in bytes.
constexpr size_t kLikelyBytesBesideKey = 24;

[[gnu::noinline]] const Entry* FindInChain(const SlotTable& table, const HashedKey& key) {
  const EntryTable::Position at = table.Find(key.hash, key.bytes);
  return at ? EntryTable::At(at) : nullptr;
}

// Visits the entries that hold an object and probably have this key. `table` may be null.
template <typename Visit>
void ForEachLikelyObject(const SlotTable* table, const HashedKey& key, Visit visit) {
  if (table == nullptr) return;
  bool found = false;
  const auto candidate = [&](const Entry& entry) {
    found = true;
    if (!entry.is_string()) visit(entry);
  };
  table->ForEachCandidate(key.hash, candidate);
  if (found) return;
  // Up to a tenth of the keys are in the second bucket, which PrefetchEntry has requested.
  if (const Entry* entry = FindInChain(*table, key); entry != nullptr) candidate(*entry);
}

}  // namespace

void Database::PrefetchTable(const HashedKey& key) const {
  if (SlotTable* table = TableOf(key); table != nullptr) Prefetch(table);
}

void Database::PrefetchBucket(const HashedKey& key) const {
  if (SlotTable* table = TableOf(key); table != nullptr) table->PrefetchBucket(key.hash);
}

void Database::PrefetchEntry(const HashedKey& key) const {
  const SlotTable* table = TableOf(key);
  if (table == nullptr) return;
  bool found = false;
  table->ForEachCandidate(key.hash, [&](const Entry& entry) {
    found = true;
    Prefetch(&entry);
    // A small entry often ends in a second cache line.
    Prefetch(reinterpret_cast<const char*>(&entry) + key.bytes.size() + kLikelyBytesBesideKey);
  });
  if (!found) table->PrefetchElement(key.hash);
}

void Database::PrefetchObject(const HashedKey& key) const {
  ForEachLikelyObject(TableOf(key), key, [](const Entry& entry) {
    Prefetch(entry.object());
    // The key may end in the entry's second cache line.
    Prefetch(entry.key().data() + entry.key().size() - 1);
  });
}

void Database::PrefetchValue(const HashedKey& key) const {
  ForEachLikelyObject(TableOf(key), key,
                      [](const Entry& entry) { entry.object()->type->Prefetch(*entry.object()); });
}

}  // namespace slotmesh::node
