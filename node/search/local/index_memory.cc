#include "node/search/local/index_memory.h"

#include <utility>

namespace slotmesh::node::search {

void IndexMemory::Change(int database, MemoryShare before, MemoryShare after) {
  total_.lasting += after.lasting - before.lasting;
  total_.transient += after.transient - before.transient;
  if (after.lasting == before.lasting || !keyspace_.IsWhole(database)) return;
  uint64_t& bytes = by_whole_database_[database];
  bytes += after.lasting - before.lasting;
  keyspace_.database(database).set_search_bytes(bytes);
}

void IndexMemory::Discard(std::unique_ptr<Index> index) {
  const uint64_t bytes = index->MemoryUsage();
  total_.transient += bytes;
  discarded_.push_back({std::move(index), bytes});
  Wake();
}

void IndexMemory::Step(Budget& budget) {
  if (discarded_.front().index->Dismantle(budget)) {
    total_.transient -= discarded_.front().bytes;
    discarded_.pop_front();
  }
  if (!discarded_.empty()) Wake();
}

}  // namespace slotmesh::node::search
