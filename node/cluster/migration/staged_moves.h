// The slot moves that this node knows from a journal: as a replica of one end of the move, or as
// the process that restarted on that end's files. staged_phase.h lists their phases.
//
// The target journals what it stages (slot_journal.h), so that its files and in-sync replicas have
// the data before the move commits (SAFETY 20). A reader of that journal stages the same keys here.
// Clients do not see them. The journal later tells the reader to adopt or to drop them. A reader
// that becomes primary before that asks the ledger (StagedRecovery).
//
// For a move away from this node's shard, only the slots are recorded. Their keys must be removed
// if the ledger commits the move.
//
// Engine thread only. Borrows the live engine. Owns the staged keys, which are at most those that
// the target stages.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_MOVES_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_MOVES_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string_view>

#include "absl/status/status.h"
#include "node/cluster/migration/records.h"
#include "node/cluster/migration/staged_phase.h"
#include "node/cluster/migration/staging.h"
#include "node/engine/engine.h"
#include "node/engine/server_observer.h"
#include "slots/base/log.h"
#include "slots/ids.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class StagedMoves {
 public:
  struct Move {
    bool complete() const { return state.phase() == StagedPhase::kComplete; }

    StagedState state;           // A reader's phase other than kNone.
    slots::MapVersion known_at;  // Version of a map in which the plan was running.
    slots::SlotSet slots;
    uint64_t copies = 0;               // Journal::copies() at BEGIN. Later copies lack the BEGIN.
    std::unique_ptr<Staging> staging;  // Null in kBroken and kLeaving.
    RecordReader reader;
    bool announced = false;  // Modules were notified of the start, and not yet of the end.
  };

  // `reclaimer` frees dropped keys. If it is null, they are freed at once.
  StagedMoves(Engine& live, Log& log, Reclaimer* reclaimer)
      : live_(live), log_(log), reclaimer_(reclaimer) {}

  const std::map<slots::PlanId, Move>& moves() const { return moves_; }
  bool empty() const { return moves_.empty(); }
  // The slots of all moves in kComplete.
  slots::SlotSet complete_slots() const;

  // --- Commands of the journal. ---

  // Starts an empty staging area. Replaces any earlier state of the plan.
  void Begin(const slots::PlanId& plan, const slots::MapVersion& known_at, slots::SlotSet slots);
  // Records that another shard may soon own `slots`. Replaces any earlier state of the plan.
  void Leave(const slots::PlanId& plan, const slots::MapVersion& known_at, slots::SlotSet slots);
  // Stages the next piece of the record stream. Ignores a plan without a BEGIN, because the writer
  // journals such a plan again from its start.
  void Add(const slots::PlanId& plan, std::string_view bytes);
  // Makes the staged keys live. In a cluster they replace all keys of their slots. On a server
  // without a cluster they replace keys of the same names, and each is journaled. If the move is
  // not complete, drops it and returns FailedPrecondition. If the server has too few databases for
  // the keys, drops it and returns DataLoss.
  // REQUIRES: no open unit of the journal has effects.
  absl::Status Adopt(const slots::PlanId& plan);
  // Discards the move and its staged keys. Ignores an unknown plan.
  void Drop(const slots::PlanId& plan);

  // Takes over the complete staging area of an import whose process is the primary no longer.
  void Keep(const slots::PlanId& plan, const slots::MapVersion& known_at,
            const slots::SlotSet& slots, std::unique_ptr<Staging> staging);
  // Drops all moves. Called when another node's data replaces this node's.
  void Clear();

 private:
  // Applies kBegin, kLeave or kKeep, and resets the data of the move.
  Move& Replace(const slots::PlanId& plan, StagedEvent event, const slots::MapVersion& known_at,
                slots::SlotSet slots);
  // Applies kAdopt or kDrop, and forgets the move.
  void Remove(const slots::PlanId& plan, StagedEvent event);
  // Notifies modules of the start of an import, or of its end if they were notified of the start.
  void Announce(const slots::PlanId& plan, Move& move, SlotMoveEvent::Step step);

  Engine& live_;
  Log& log_;
  Reclaimer* reclaimer_;
  std::map<slots::PlanId, Move> moves_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_MOVES_H_
