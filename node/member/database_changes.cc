#include "node/member/database_changes.h"

#include <string>
#include <utility>

#include "node/cluster/single/placement.h"
#include "node/config/maxmemory_policy.h"
#include "node/engine/all_nodes.h"
#include "node/member/used_bytes.h"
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

void ProposeAndSpread(Engine& engine, ClusterState& state, ledger::Change change,
                      ControlLink::Done done) {
  state.link().Propose(
      std::move(change), [&engine, &state, done = std::move(done)](const absl::Status& status) {
        if (!status.ok() || engine.all_nodes == nullptr) return done(status);
        engine.all_nodes->AwaitMapKnown(state.map().version(), [done] { done(absl::OkStatus()); });
      });
}

}  // namespace

void ChangeDatabase(Engine& engine, ClusterState& state, ledger::DatabaseCreated change,
                    ControlLink::Done done) {
  if (auto status = CheckPolicy(change.limit.policy); !status.ok()) return done(status);
  if (auto status = CheckMayCreate(engine, state); !status.ok()) return done(status);
  if (change.shard.is_zero()) {
    const slots::ShardInfo* const shard = LeastLoadedShard(
        state.picture(),
        [&](const slots::NodeId& node) { return UsedBytesOf(engine, state, node); });
    if (shard == nullptr) return done(absl::FailedPreconditionError("no shard has a live primary"));
    change.shard = shard->id;
  }
  ProposeAndSpread(engine, state, std::move(change), std::move(done));
}

void ChangeDatabase(Engine& engine, ClusterState& state, ledger::DatabaseLimited change,
                    ControlLink::Done done) {
  if (auto status = CheckPolicy(change.limit.policy); !status.ok()) return done(status);
  ProposeAndSpread(engine, state, std::move(change), std::move(done));
}

void ChangeDatabase(Engine& engine, ClusterState& state, ledger::DatabaseDeleted change,
                    ControlLink::Done done) {
  ProposeAndSpread(engine, state, std::move(change), std::move(done));
}

void ChangeDatabase(Engine& engine, ClusterState& state, ledger::NamespaceChanged change,
                    ControlLink::Done done) {
  if (auto status = CheckPolicy(change.record.limit.policy); !status.ok()) return done(status);
  if (auto status = CheckMayCreate(engine, state); !status.ok()) return done(status);
  ProposeAndSpread(engine, state, std::move(change), std::move(done));
}

}  // namespace slotmesh::node
