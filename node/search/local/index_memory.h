// The memory of all indexes of this node, and the freeing of discarded indexes in slices.
//
// Memory that is about to be freed counts for no limit. Otherwise eviction would remove further
// keys for documents that it has removed already. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_LOCAL_INDEX_MEMORY_H_
#define SLOTMESH_NODE_SEARCH_LOCAL_INDEX_MEMORY_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <utility>

#include "node/keyspace/keyspace.h"
#include "node/search/indexes/index.h"
#include "node/search/local/scheduler.h"

namespace slotmesh::node::search {

struct IndexBytes {
  uint64_t counted = 0;    // Counts against maxmemory.
  uint64_t uncounted = 0;  // Of removed documents, and of keys that wait to be indexed.
};

class IndexMemory : private ScheduledTask {
 public:
  IndexMemory(Scheduler& scheduler, Keyspace& keyspace)
      : ScheduledTask(scheduler, Lane::kIndexing), keyspace_(keyspace) {}

  // Replaces one index's bytes in the total, and in those of its database if that is a whole one.
  void Change(int database, IndexBytes before, IndexBytes after);
  // Frees the index in later slices, because its destructor would stall the node.
  void Discard(std::unique_ptr<Index> index);
  IndexBytes total() const { return total_; }

 private:
  struct Discarded {
    std::unique_ptr<Index> index;
    uint64_t bytes;
  };

  void Step(Budget& budget) override;

  Keyspace& keyspace_;
  IndexBytes total_;
  std::map<int, uint64_t> by_whole_database_;
  std::deque<Discarded> discarded_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LOCAL_INDEX_MEMORY_H_
