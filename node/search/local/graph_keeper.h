// Passes the HNSW graphs of this node's indexes to files, and those of a loaded file to the
// indexes.
//
// A member may learn of an index only after it has loaded the keys, so a graph without an index
// waits for a while. Engine thread only. Borrows the constructor's arguments.
#ifndef SLOTMESH_NODE_SEARCH_LOCAL_GRAPH_KEEPER_H_
#define SLOTMESH_NODE_SEARCH_LOCAL_GRAPH_KEEPER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "node/persist/vector_graphs.h"
#include "node/search/indexes/stored_graph.h"
#include "node/search/local/local_indexes.h"
#include "node/search/local/scheduler.h"
#include "slots/base/log.h"

namespace slotmesh::node::search {

class GraphKeeper final : public VectorGraphs, private ScheduledTask {
 public:
  static constexpr int64_t kWaitNanosMax = 60'000'000'000;

  GraphKeeper(LocalIndexes& indexes, Scheduler& scheduler, Log& log)
      : ScheduledTask(scheduler, Lane::kIndexing), indexes_(indexes), log_(log) {
    indexes_.set_on_change([this] { Offer(); });
  }
  ~GraphKeeper() override { indexes_.set_on_change(nullptr); }

  std::unique_ptr<GraphEncoder> Encode() const override;
  void Restore(std::vector<std::string> pieces) override;
  Counts Count() const override;

 private:
  void Step(Budget& /*budget*/) override { Offer(); }
  // Gives the waiting graphs to their indexes, and drops those that have waited too long.
  void Offer();
  void GiveWaitingGraphsTo(LiveIndex& index);

  LocalIndexes& indexes_;
  Log& log_;
  std::map<std::string, std::shared_ptr<const StoredGraph>> waiting_;  // By name.
  int64_t wait_end_ns_ = 0;
  uint64_t waiting_bytes_ = 0;  // As reported to IndexMemory.
  uint64_t loaded_nodes_ = 0;   // Of all graphs so far.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LOCAL_GRAPH_KEEPER_H_
