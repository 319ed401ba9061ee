// Estimates the memory that saved keys will take in the search indexes of a destination.
//
// Files hold only the definitions of indexes, so the estimate reads the indexed fields of each key.
// It is low, as all estimates of a copy are. It omits stems, spare capacity and each LargeValue,
// and counts a term once although each segment of each shard stores it. Thread-compatible. Its
// memory does not grow with the number of keys.
#ifndef SLOTMESH_ADMIN_RESTORE_INDEX_ESTIMATE_H_
#define SLOTMESH_ADMIN_RESTORE_INDEX_ESTIMATE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "node/keyspace/entry.h"
#include "node/keyspace/index_records.h"

namespace slotmesh::admin {

// The bytes of one key in indexes.
struct IndexedBytes {
  uint64_t all = 0;
  uint64_t in_existing = 0;  // The part in indexes that the destination has before the copy.
};

class IndexEstimate {
 public:
  // With `replace`, a copied index takes the place of an existing one of the same name.
  explicit IndexEstimate(bool replace);
  ~IndexEstimate();

  // `database` is any number by which the caller tells the destination's databases apart.
  bool HasDatabase(int database) const { return databases_.contains(database); }
  // Skips invalid definitions, which the destination refuses too. REQUIRES: !HasDatabase(database).
  void AddDatabase(int database, const std::vector<node::IndexRecord>& existing,
                   const std::vector<node::IndexRecord>& copied);
  // Call once for each key. REQUIRES: HasDatabase(database).
  IndexedBytes Measure(int database, const node::Entry& entry);

 private:
  class Index;

  const bool replace_;
  std::map<int, std::vector<std::unique_ptr<Index>>> databases_;
  std::vector<bool> seen_terms_;  // By hash, for all indexes. Empty while there is no index.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_INDEX_ESTIMATE_H_
