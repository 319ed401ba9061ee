// Resolves the slot moves that an earlier primary of this shard left in the journal (SAFETY 20).
//
// After a restart or a failover, StagedMoves has moves whose outcome the journal does not state.
// This class fences the slots of the complete ones, and adopts or discards the staged keys once the
// ledger has decided. staged_phase.h states what it does in each phase.
//
// Engine thread only, between commands. Borrows everything that its constructor takes.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_RECOVERY_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_RECOVERY_H_

#include <set>

#include "node/cluster/migration/slot_journal.h"
#include "node/cluster/migration/staged_moves.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/engine/engine.h"
#include "slots/base/log.h"
#include "slots/ids.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class StagedRecovery {
 public:
  // The imports of this process. They supersede what an earlier primary staged.
  struct RunningImports {
    std::set<slots::PlanId> plans;
    slots::SlotSet slots;
  };

  StagedRecovery(Engine& engine, ClusterState& state, StagedMoves& staged, Log& log)
      : engine_(engine), state_(state), staged_(staged), log_(log) {}

  // The slots whose reads and writes wait because their outcome is unknown here.
  const slots::SlotSet& fenced() const { return fenced_; }

  // Fences the slots of the complete moves while `map` names this node as its shard's primary, and
  // lifts the fence of all others. That includes a restarted primary whose previous boot is still
  // in the map. It accepts no writes yet, but it serves reads.
  void UpdateFence(const slots::SlotMap& map, const RunningImports& imports);
  // Resolves each move that the current picture has decided. Does nothing unless this process is a
  // primary that has finished loading. REQUIRES: the node has the data of its slots.
  void Resolve(const RunningImports& imports);

 private:
  enum class Decision { kPending, kCommitted, kAborted };

  Decision FindDecision(const slots::PlanId& plan, const StagedMoves::Move& move) const;
  void AdoptImport(const StagedPlan& plan, const StagedMoves::Move& move);
  void DropImport(const StagedPlan& plan, bool runs_again);
  void ResolveExport(const StagedPlan& plan);

  Engine& engine_;
  ClusterState& state_;
  StagedMoves& staged_;
  Log& log_;
  slots::SlotSet fenced_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_RECOVERY_H_
