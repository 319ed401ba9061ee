#include "node/member/database_changes.h"

#include <string>
#include <utility>
#include <variant>

#include "node/cluster/single/placement.h"
#include "node/config/maxmemory_policy.h"
#include "node/engine/all_nodes.h"
#include "node/member/used_bytes.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

absl::Status CheckPolicy(const std::string& policy) {
  if (policy.empty() || ParseMaxmemoryPolicy(policy).has_value()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      StrCat("not a value of maxmemory-policy: ", policy,
             " (for example noeviction, allkeys-lru or volatile-ttl)"));
}

absl::Status CheckMayCreate(const Engine& engine, const ClusterState& state) {
  if (!engine.keyspace.allows_whole()) {
    return absl::FailedPreconditionError(
        StrCat("whole databases need a cluster-databases of at most ", slots::kSlotCount));
  }
  // A node with a database could not join a cluster any more.
  if (state.map().assigned_slots() == 0) {
    return absl::FailedPreconditionError(
        "the cluster is not formed yet: run slotmesh create first");
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<ledger::Change> PrepareDatabaseChange(const Engine& engine,
                                                     const ClusterState& state,
                                                     ledger::Change change) {
  if (const auto* const limited = std::get_if<ledger::DatabaseLimited>(&change))
    RETURN_IF_ERROR(CheckPolicy(limited->limit.policy));
  if (const auto* const changed = std::get_if<ledger::NamespaceChanged>(&change)) {
    RETURN_IF_ERROR(CheckPolicy(changed->record.limit.policy));
    RETURN_IF_ERROR(CheckMayCreate(engine, state));
  }
  auto* const created = std::get_if<ledger::DatabaseCreated>(&change);
  if (created == nullptr) return change;
  RETURN_IF_ERROR(CheckPolicy(created->limit.policy));
  RETURN_IF_ERROR(CheckMayCreate(engine, state));
  if (!created->shard.is_zero()) return change;
  const slots::ShardInfo* const shard = LeastLoadedShard(
      state.picture(), [&](const slots::NodeId& node) { return UsedBytesOf(engine, state, node); });
  if (shard == nullptr) return absl::FailedPreconditionError("no shard has a live primary");
  created->shard = shard->id;
  return change;
}

void ChangeDatabase(Engine& engine, ClusterState& state, ledger::Change change,
                    ControlLink::Done done) {
  absl::StatusOr<ledger::Change> prepared = PrepareDatabaseChange(engine, state, std::move(change));
  if (!prepared.ok()) return done(prepared.status());
  state.link().Propose(
      *std::move(prepared), [&engine, &state, done = std::move(done)](const absl::Status& status) {
        if (!status.ok() || engine.all_nodes == nullptr) return done(status);
        engine.all_nodes->AwaitMapKnown(state.map().version(), [done] { done(absl::OkStatus()); });
      });
}

}  // namespace slotmesh::node
