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
#include "absl/functional/function_ref.h"
#include "node/dispatch/command_accounting.h"
#include "node/engine/command_context.h"
#include "node/search/cluster/coordinator.h"
#include "node/search/commands/cursors.h"

namespace slotmesh::node::search {

// READONLY is the client's consent to the older data of replicas. The single port acts as one
// server, so READONLY has no effect there.
inline bool PrefersReplicas(const Client& client) { return client.readonly && !client.single_port; }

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

  // The same for a query of another kind, whose output is the reply. `make` gets its task.
  using MakeQuery = absl::FunctionRef<std::unique_ptr<ClientQuery>(ScheduledTask* task)>;
  void Run(CommandContext& ctx, MakeQuery make) { Run(ctx, make, &ReplyWithOutput); }

  // For the node's shutdown. The blocked clients get no reply.
  void CancelAll();

  size_t waiting() const { return waiting_.size(); }
  const Counters& counters() const { return counters_; }

 private:
  class PendingQuery;

  using OnSuccess = std::function<void(Client&, ClientQuery&)>;

  static void ReplyWithOutput(Client& client, ClientQuery& query);
  void Run(CommandContext& ctx, MakeQuery make, OnSuccess on_success);
  void Finish(Client& client, ClientQuery& query, const OnSuccess& on_success);

  const SearchContext context_;
  CallRouter* const router_;
  Cursors& cursors_;
  CommandAccounting& accounting_;
  absl::flat_hash_map<const PendingQuery*, std::unique_ptr<PendingQuery>> waiting_;
  Counters counters_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_COMMANDS_QUERIES_H_
