// A random key that has not expired: RANDOMKEY, and what modules ask.
#ifndef SLOTMESH_NODE_COMMANDS_COMMON_RANDOM_KEY_H_
#define SLOTMESH_NODE_COMMANDS_COMMON_RANDOM_KEY_H_

#include <optional>
#include <string>

#include "node/engine/engine.h"

namespace slotmesh::node {

// Nothing if the database is empty. Removes the expired keys that it meets. Where they must stay
// (replicas, pauses), it returns the hundredth of them, as Redis and Valkey do.
inline std::optional<std::string> RandomLiveKey(Engine& engine, Database& db) {
  constexpr int kExpiredMax = 100;
  const bool removes = engine.keyspace.expiry_mode() == ExpiryMode::kDelete;
  for (int met = 1;; ++met) {
    const Entry* entry = db.RandomKey(engine.random);
    if (entry == nullptr) return std::nullopt;
    std::string key(entry->key());
    if (!entry->has_expiry() || (!removes && met == kExpiredMax)) return key;
    const HashedKey hashed = HashKey(engine.keyspace, key);
    if (db.FindRead(hashed, engine.now_ms, {.touch = false, .count = false}) != nullptr) return key;
  }
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_COMMON_RANDOM_KEY_H_
