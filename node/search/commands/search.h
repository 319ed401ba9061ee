// The FT commands, and the objects of one node that they work on. Start reading search here.
//
// A client sends a query to any one node, but the documents are spread over all shards, and slots
// can move or fail over while the query runs. The node that receives the query is its
// *coordinator*. It must count each document exactly once, and no node may stall its other clients.
// FT.SEARCH takes this route, with paths relative to node/search:
//
// On the coordinator:
//   1. FtSearch (commands/search_handlers.cc) finds the index and checks the user's permissions.
//      Queries (commands/queries.h) blocks the client if the query does not finish at once.
//   2. The Coordinator (cluster/coordinator.h) parses the arguments into a Request
//      (parser/request.h). If this node has all slots of the database, it continues at step 5.
//      Otherwise it starts a Round (cluster/call_router.h).
//   3. The round's Coverage (cluster/coverage.h) divides the slots among their owners. The
//      CallRouter sends each owner a call with the arguments and its slots (cluster/messages.h).
//
// On each shard:
//   4. The ShardService (cluster/shard_service.h) parses the arguments again.
//   5. A ShardPass (cluster/shard_pass.h) waits until the LiveIndex (local/live_index.h) has
//      indexed all earlier writes, and takes a Snapshot (indexes/snapshot.h) of it. ServableSlots
//      (cluster/servable_slots.h) then decides for which slots this node may answer.
//   6. A ShardJob (execution/shard_job.h) lets the Matcher (matching/matcher.h) find and score the
//      documents of those slots. It keeps the best rows, and loads their contents from the keys.
//
// On the coordinator again:
//   7. The Coverage retries the slots that were not served, until each is served exactly once. A
//      slot that moves key by key takes two calls. The source answers and lists its keys, and then
//      the target answers without those keys. Both results count, or neither does.
//   8. The Merger (execution/merger.h) merges the shards' rows and writes the reply.
//
// FT.AGGREGATE, FT.HYBRID, FT.TAGVALS and FT.INFO take the same route. If the reply depends on text
// scores, an earlier round sums the shards' word counts, so that all shards score alike.
// docs/internals/search.md explains why the result is exact.
//
// Engine thread only. Queries run in the short *slices* of the Scheduler (local/scheduler.h). In a
// transaction or script, a query gets one long slice, and fails if it needs another node.
#ifndef SLOTMESH_NODE_SEARCH_COMMANDS_SEARCH_H_
#define SLOTMESH_NODE_SEARCH_COMMANDS_SEARCH_H_

#include <memory>
#include <utility>

#include "absl/types/span.h"
#include "node/engine/shared_changes.h"
#include "node/registry/command_spec.h"
#include "node/search/cluster/call_router.h"
#include "node/search/commands/index_expiry.h"
#include "node/search/commands/queries.h"
#include "node/search/definitions/index_catalog.h"
#include "node/search/local/graph_keeper.h"
#include "node/search/local/local_indexes.h"
#include "node/search/local/query_memory.h"

namespace slotmesh::node::search {

// Each member may borrow those that are declared before it.
struct SearchFamily {
  // All are borrowed. The two pointers are null on a standalone node.
  struct Dependencies {
    Engine& engine;
    KeyspaceListener& listener;
    CommandAccounting& accounting;
    Log& log;
    Scheduler::Host loop;
    Membership* cluster = nullptr;
    SharedChanges* shared = nullptr;
  };

  explicit SearchFamily(const Dependencies& deps)
      : cluster(deps.cluster),
        shared(deps.shared),
        catalog(deps.engine.keyspace.index_records(), deps.log),
        scheduler(deps.loop),
        indexes(deps.engine, deps.listener, scheduler, catalog),
        graphs(indexes, scheduler, deps.log),
        servable_slots(deps.engine, deps.cluster),
        query_memory(deps.engine.config),
        context{deps.engine, scheduler, indexes, servable_slots, query_memory},
        router(deps.cluster == nullptr ? nullptr
                                       : std::make_unique<CallRouter>(context, *deps.cluster)),
        cursors(context),
        queries(context, router.get(), cursors, deps.accounting),
        expiry(context, router.get(), deps.shared, deps.log) {}

  const Membership* cluster;  // Null on a standalone node.
  SharedChanges* shared;      // Commits edits of indexes in a cluster. Null on a standalone node.
  IndexCatalog catalog;
  Scheduler scheduler;
  LocalIndexes indexes;
  GraphKeeper graphs;
  ServableSlots servable_slots;
  QueryMemory query_memory;
  SearchContext context;
  std::unique_ptr<CallRouter> router;  // Null on a standalone node.
  Cursors cursors;
  Queries queries;
  IndexExpiry expiry;
};

// The handlers expect a SearchFamily as their family's state.
absl::Span<const CommandSpec> SearchCommands();

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_COMMANDS_SEARCH_H_
