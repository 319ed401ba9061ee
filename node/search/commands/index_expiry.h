// Drops each TEMPORARY index that no shard has used for its time, together with its documents.
//
// Every node notes the last query or write of its own index (LiveIndex::IdleMillis). The primary of
// the database's first slot acts once its own time has passed. It runs the deletion of FT.DROPINDEX
// DD, whose first round also collects the times of all shards. A node that serves no slot cannot
// see queries, so it counts as in use. A restart, a failover or a move thus only delays the end.
//
// Engine thread only. Borrows the constructor's arguments.
#ifndef SLOTMESH_NODE_SEARCH_COMMANDS_INDEX_EXPIRY_H_
#define SLOTMESH_NODE_SEARCH_COMMANDS_INDEX_EXPIRY_H_

#include <optional>

#include "node/engine/shared_changes.h"
#include "node/search/cluster/coordinator.h"
#include "slots/base/log.h"

namespace slotmesh::node::search {

class IndexExpiry final : private ScheduledTask {
 public:
  // `router` and `shared` are null on a standalone node.
  IndexExpiry(const SearchContext& context, CallRouter* router, SharedChanges* shared, Log& log);
  ~IndexExpiry() override;

  // For the node's shutdown.
  void Stop();

 private:
  void Step(Budget& budget) override;
  // Begins the deletion for the first index that is due, if any.
  void CheckIndexes();
  void EndDeletion();

  const SearchContext context_;
  CallRouter* const router_;
  SharedChanges* const shared_;
  Log& log_;
  std::optional<Coordinator> deletion_;
  int64_t checked_ns_ = now_ns();
  bool stopped_ = false;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_COMMANDS_INDEX_EXPIRY_H_
