// KeyPrefetch: brings what the look-ups of several keys will read into the processor's cache.
//
// A look-up has dependent cache misses: table, bucket, entry, and then perhaps object and value.
// This class takes all keys through one of these steps at a time, so that their misses overlap.
//
// Engine thread only. It changes nothing. No database may change between Add() and Run().
#ifndef SLOTMESH_NODE_KEYSPACE_KEY_PREFETCH_H_
#define SLOTMESH_NODE_KEYSPACE_KEY_PREFETCH_H_

#include <array>
#include <cstddef>
#include <cstdint>

#include "node/data/prefetch.h"
#include "node/keyspace/database.h"
#include "node/keyspace/hashed_key.h"
#include "node/keyspace/slot_table.h"
#include "slots/base/check.h"

namespace slotmesh::node {

class KeyPrefetch {
 public:
  // The cache lines of so many keys take about half of a first-level cache of 32 KiB.
  static constexpr size_t kKeysMax = 64;

  // `wants_object` also fetches the value if it is no string.
  // REQUIRES: fewer than kKeysMax keys were added since the last Run().
  void Add(const Database& db, const HashedKey& key, bool wants_object = false) {
    const SlotTable* table = db.FindTable(key);
    if (table == nullptr) return;
    Prefetch(table);
    CHECK_LT(count_, kKeysMax);
    keys_[count_++] = {.table = table,
                       .hash = key.hash,
                       .bytes = static_cast<uint32_t>(key.bytes.size()),
                       .wants_object = wants_object};
  }
  // Fetches for the added keys, and forgets them.
  void Run();

 private:
  struct Key {
    const SlotTable* table;
    uint64_t hash;
    const Bucket* bucket;  // The next one to search.
    uint32_t bytes;
    bool wants_object;
  };

  // Searches one bucket for each key, and keeps only the keys whose chains continue. It appends the
  // entries of the keys that want their objects to `with_objects`, and returns their number.
  size_t SearchBuckets(const Entry** with_objects);

  std::array<Key, kKeysMax> keys_;  // The first `count_` are initialized.
  size_t count_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_KEY_PREFETCH_H_
