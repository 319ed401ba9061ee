// The names of all keys of a source may not fit into the tool's memory. KeyHashSet stores only a
// 64-bit hash of each database and name.
//
// Thread-safe. Takes 10 to 20 bytes for a key.
#ifndef SLOTMESH_ADMIN_IMPORT_KEY_HASH_SET_H_
#define SLOTMESH_ADMIN_IMPORT_KEY_HASH_SET_H_

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_set.h"
#include "absl/synchronization/mutex.h"
#include "node/data/hash.h"

namespace slotmesh::admin {

class KeyHashSet {
 public:
  // True if the key is new.
  bool Add(int database, std::string_view name) {
    const uint64_t hash = HashOf(database, name);
    absl::MutexLock lock(&mutex_);
    return hashes_.insert(hash).second;
  }
  bool Contains(int database, std::string_view name) const {
    const uint64_t hash = HashOf(database, name);
    absl::MutexLock lock(&mutex_);
    return hashes_.contains(hash);
  }
  size_t size() const {
    absl::MutexLock lock(&mutex_);
    return hashes_.size();
  }

 private:
  // The database is no seed, because XXH3 lets a close seed cancel a small change of a short name.
  static uint64_t HashOf(int database, std::string_view name) {
    return node::HashBytes(name, 0) + static_cast<uint64_t>(database);
  }

  mutable absl::Mutex mutex_;
  absl::flat_hash_set<uint64_t> hashes_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_KEY_HASH_SET_H_
