// The FT commands, and the objects of one node that they work on. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_COMMANDS_SEARCH_H_
#define SLOTMESH_NODE_SEARCH_COMMANDS_SEARCH_H_

#include <memory>
#include <utility>

#include "absl/types/span.h"
#include "node/engine/shared_changes.h"
#include "node/registry/command_spec.h"
#include "node/search/cluster/switchboard.h"
#include "node/search/commands/queries.h"
#include "node/search/definitions/index_catalog.h"
#include "node/search/local/local_indexes.h"

namespace slotmesh::node::search {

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
      : shared(deps.shared),
        catalog(deps.engine.keyspace.index_records(), deps.log),
        scheduler(deps.loop),
        indexes(deps.engine, deps.listener, scheduler, catalog),
        holdings(deps.engine, deps.cluster),
        site{deps.engine, scheduler, indexes, holdings},
        board(deps.cluster == nullptr ? nullptr
                                      : std::make_unique<Switchboard>(site, *deps.cluster)),
        queries(site, board.get(), deps.accounting) {}

  SharedChanges* shared;
  IndexCatalog catalog;
  Scheduler scheduler;
  LocalIndexes indexes;
  Holdings holdings;
  Site site;
  std::unique_ptr<Switchboard> board;  // Null on a standalone node.
  Queries queries;
};

// The handlers expect a SearchFamily as their family's state.
absl::Span<const CommandSpec> SearchCommands();

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_COMMANDS_SEARCH_H_
