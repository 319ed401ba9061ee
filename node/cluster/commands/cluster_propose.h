// What CLUSTER subcommands that change the cluster share: proposing, and replying when it is
// decided. Internal to the family.
#ifndef SLOTMESH_NODE_CLUSTER_COMMANDS_CLUSTER_PROPOSE_H_
#define SLOTMESH_NODE_CLUSTER_COMMANDS_CLUSTER_PROPOSE_H_

#include <functional>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/cluster/commands/cluster_family.h"

namespace slotmesh::node::cluster_commands {

// The refusal of a change while no majority of the voters is reachable. It names the way out.
absl::Status MajorityMissing();
// Wraps the callback of a proposal, which the ledger keeps open for 30 s without a majority. `done`
// runs once: with the outcome, or with an error as soon as `give_up` returns true. The proposal may
// still be committed after that error.
ControlLink::Done UnlessGivenUp(ClusterState& state, std::function<bool()> give_up,
                                ControlLink::Done done);
// How long a client waits for a majority that is missing, unless the node timeout is longer.
inline constexpr int64_t kMajorityWaitMillis = 5'000;
// The way back to a client whose reply waits for the ledger.
ControlLink::Done ReplyWhenDecided(CommandContext& ctx);
// The ledger decides later; where a command cannot wait for its reply it cannot be given.
bool RefusedWhereItCannotWait(CommandContext& ctx);
// How long a change waits for a cluster that is being formed, or is joining another one, unless the
// node timeout is longer: the ledger repeats a lost request only after a part of that timeout.
inline constexpr int64_t kFormingMillis = 10'000;
// Hands a change to the ledger; null: there is nothing to change.
using Proposing = std::function<void(ControlLink::Done)>;
Proposing ProposingOf(ClusterState& state, ledger::Change change);
// What is to be proposed by the present map. An error's message is the reply; aborted: of a cluster
// that is still forming, so that it is worth asking again. `again`: what was proposed before may
// have come to pass all the same.
using Attempt = std::function<absl::StatusOr<Proposing>(bool again)>;
// Proposes it; while the cluster is still forming, or its map changes under the proposal, looks
// anew, for at most kFormingMillis or the node timeout.
void ProposeOnceFormed(CommandContext& ctx, ClusterState& state, Attempt attempt);
// A slot changes hands by one way at a time.
absl::Status CheckFenced(const ClusterState& state, const slots::SlotSet& slots);
// This node's shard, of which it is the primary. Aborted if it has none yet.
absl::StatusOr<const slots::ShardInfo*> OwnShard(const ClusterState& state);
// The same, or null with the refusal in the reply.
const slots::ShardInfo* ShardOrRefuse(CommandContext& ctx, const ClusterState& state);
inline constexpr std::string_view kUnknownNode = "Unknown node ";
// A member by the id in `word`. If there is none, the error is `unknown` and the word. Aborted if
// this node lists the member, but is still joining the cluster.
absl::StatusOr<const slots::NodeInfo*> FindMember(const ClusterState& state, std::string_view word,
                                                  std::string_view unknown = kUnknownNode);
// The same, or null with the refusal in the reply.
const slots::NodeInfo* MemberOrRefuse(CommandContext& ctx, const ClusterState& state,
                                      std::string_view word,
                                      std::string_view unknown = kUnknownNode);

}  // namespace slotmesh::node::cluster_commands

#endif  // SLOTMESH_NODE_CLUSTER_COMMANDS_CLUSTER_PROPOSE_H_
