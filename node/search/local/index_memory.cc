#include "node/search/local/index_memory.h"

#include <utility>

namespace slotmesh::node::search {

void IndexMemory::Change(int database, IndexBytes before, IndexBytes after) {
  // For a decrease, the unsigned difference wraps around and the sum is still right.
  total_.counted += after.counted - before.counted;
  total_.uncounted += after.uncounted - before.uncounted;
  if (after.counted == before.counted || !keyspace_.IsWhole(database)) return;
  uint64_t& bytes = by_whole_database_[database];
  bytes += after.counted - before.counted;
  keyspace_.database(database).set_search_bytes(bytes);
}

void IndexMemory::Discard(std::unique_ptr<Index> index) {
  const uint64_t bytes = index->MemoryUsage();
  total_.uncounted += bytes;
  discarded_.push_back({std::move(index), bytes});
  Wake();
}

void IndexMemory::Step(Budget& budget) {
  if (discarded_.front().index->FreeInSlices(budget)) {
    total_.uncounted -= discarded_.front().bytes;
    discarded_.pop_front();
  }
  if (!discarded_.empty()) Wake();
}

}  // namespace slotmesh::node::search
