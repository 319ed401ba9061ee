// Ties the queries that this node coordinates to the clients that sent them.
//
// A query may take many slices and wait for other nodes, but a handler must return at once. A query
// that ends in its first slice replies within its command. Any other blocks its client, continues
// as a task of the Scheduler, and is cancelled if the client disconnects.
//
// Engine thread only. Borrows the constructor's arguments.
#ifndef SLOTMESH_NODE_SEARCH_COMMANDS_QUERIES_H_
#define SLOTMESH_NODE_SEARCH_COMMANDS_QUERIES_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>

#include "absl/container/flat_hash_map.h"
#include "node/dispatch/command_accounting.h"
#include "node/engine/command_context.h"
#include "node/search/cluster/coordinator.h"
#include "node/search/commands/cursors.h"

namespace slotmesh::node::search {

class Queries {
 public:
  // Further requests get an error.
  static constexpr size_t kWaitingMax = 10'000;

  // Replies for a request that has succeeded without output.
  using Continuation = std::function<void(Client&)>;
  struct Counters {
    uint64_t begun = 0;
    uint64_t timed_out = 0;
  };

  // `router` is null on a standalone node.
  Queries(const SearchContext& context, CallRouter* router, Cursors& cursors,
          CommandAccounting& accounting);
  ~Queries();

  // The words start with the index's name. REQUIRES: `then` is set exactly if the request deletes.
  void Run(CommandContext& ctx, std::shared_ptr<LiveIndex> index, Args words,
           const Coordinator::Options& options, Continuation then = nullptr);

  // For the node's shutdown. The blocked clients get no reply.
  void CancelAll();

  size_t waiting() const { return waiting_.size(); }
  const Counters& counters() const { return counters_; }

 private:
  class PendingQuery;

  void Finish(Client& client, Coordinator& coordinator, const Continuation& then);

  const SearchContext context_;
  CallRouter* const router_;
  Cursors& cursors_;
  CommandAccounting& accounting_;
  absl::flat_hash_map<const PendingQuery*, std::unique_ptr<PendingQuery>> waiting_;
  Counters counters_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_COMMANDS_QUERIES_H_
