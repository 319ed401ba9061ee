// The phases of a staged slot move, and the table of the transitions between them (SAFETY 20).
//
// The writer is the primary process that runs one end of the move (SlotExport or SlotImport). It
// journals CLUSTER STAGED commands (slot_journal.h). A reader replays them into StagedMoves. It is
// a replica of the writer, or the process that restarts on the writer's files. A successor is a
// reader that has become the shard's primary. It waits until the ledger has decided the plan, then
// settles it (StagedRecovery).
//
// Only the journal survives a crash or a failover. Files and replicas may lag, so a successor may
// have any prefix of it. The source proposes the commit only after the target's files and in-sync
// replicas have the final record. A successor of a committed import is therefore in kComplete.
//
// A copy is a rewritten append-only file or a replica's full sync. It lacks everything that was
// journaled before it began. Each move stores Journal::copies() as of its BEGIN or LEAVE to detect
// that. The counter, the slots and the map version are data beside the phase.
//
// "Held" means that reads and writes of the slots wait until the ledger's decision is known.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_PHASE_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_PHASE_H_

#include <cstdint>
#include <initializer_list>
#include <optional>

namespace slotmesh::node {

enum class StagedPhase : uint8_t {
  // Journal: nothing of the plan, or its closing ADOPT or DROP.
  // Held: no. An import without files and replicas stays in this phase, though, and it holds its
  //   slots as in kJournaled.
  // Crash: nothing staged survives. The successor has nothing to settle.
  kNone,

  // --- The writer. ---

  // The source has raised its fence.
  // Journal: LEAVE.
  // Held: writes wait. Reads wait too once the target has reported that it is complete.
  // Crash: the keys survive. The successor is in kLeaving, or in kNone if it lacks the LEAVE.
  kLeaveJournaled,
  // The target journals each piece that it stages. If a copy begins, the target stops doing so. It
  // raises kNewCopy as soon as no value is half staged.
  // Journal: BEGIN, then DATA.
  // Held: from the moment the target reports to the source that it is complete.
  // Crash: the successor is in kComplete if it has the final record. Otherwise it is in kReceiving,
  //   or in kNone if it lacks the BEGIN.
  kJournaled,
  // A copy began after the target had staged its first piece. The copy may be the target's first
  // file or replica. A StagingWalk journals the whole staging area.
  // Journal: any earlier commands, a new BEGIN, then DATA without the final record.
  // Held: as in kJournaled.
  // Crash: the successor is in kReceiving if it has the new BEGIN. Otherwise it is as after a crash
  //   in the previous phase.
  kRejournaling,

  // --- A reader. After its own crash it restores the phase by replaying the journal. ---

  // Journal: BEGIN, then DATA without the final record.
  // Held: no.
  // Successor: after an abort it discards the staged keys and journals DROP. After a commit it logs
  //   DATA MISSING and refuses the slots.
  kReceiving,
  // Journal: BEGIN, then DATA up to the final record.
  // Held: while the map names this node as its shard's primary.
  // Successor: after an abort it discards the staged keys and journals DROP. After a commit it
  //   adopts them and journals ADOPT, or each key and DROP if a copy began after BEGIN. A server
  //   without a cluster has no ledger to ask, and always adopts them.
  kComplete,
  // Journal: BEGIN, then DATA that is no valid record stream. The reader has freed the staged keys.
  // Held: no.
  // Successor: as in kReceiving.
  kBroken,
  // Journal: LEAVE. Nothing is staged.
  // Held: no.
  // Successor: removes the keys of the slots that another shard owns now, and journals DROP.
  kLeaving,
};

enum class StagedEvent : uint8_t {
  // --- The writer. ---
  kFence,     // The source raises or tightens its fence.
  kPiece,     // The target stages a piece, and has had files or replicas since its first piece.
  kNewCopy,   // The writer notices that a copy lacks its BEGIN or LEAVE.
  kWalkDone,  // The StagingWalk has journaled all staged keys.
  kDecided,   // The ledger has committed or aborted the plan.

  // --- A reader. ---
  kBegin,    // It reads BEGIN.
  kLeave,    // It reads LEAVE.
  kData,     // It reads DATA. If it then parses the bytes, kFinal or kBadData may follow.
  kFinal,    // The bytes end with the final record.
  kBadData,  // The bytes are malformed, cannot be applied, or continue after the final record.
  kKeep,     // It takes over the staging area of this process, which is the primary no longer.
  kAdopt,    // It reads ADOPT, or settles a committed import. Only kComplete yields keys.
  kDrop,     // It reads DROP, settles any other move, or starts a full sync.
};

// The phases from which a row of the table starts.
class StagedPhases {
 public:
  constexpr StagedPhases(std::initializer_list<StagedPhase> phases) {
    for (const StagedPhase phase : phases) bits_ |= Bit(phase);
  }
  constexpr bool Contains(StagedPhase phase) const { return (bits_ & Bit(phase)) != 0; }

 private:
  static constexpr uint32_t Bit(StagedPhase phase) { return 1U << static_cast<uint32_t>(phase); }

  uint32_t bits_ = 0;
};

struct StagedTransition {
  StagedPhases from;
  StagedEvent event;
  StagedPhase to;
};

// The phase after `event`. Absent if the table has no row for the pair.
constexpr std::optional<StagedPhase> NextPhase(StagedPhase phase, StagedEvent event) {
  using enum StagedPhase;
  using enum StagedEvent;
  constexpr StagedTransition kTable[] = {
      // The writer at the source.
      {{kNone}, kFence, kLeaveJournaled},
      {{kLeaveJournaled}, kNewCopy, kLeaveJournaled},
      {{kLeaveJournaled}, kDecided, kNone},
      // The writer at the target.
      {{kNone}, kPiece, kJournaled},
      {{kNone, kJournaled, kRejournaling}, kNewCopy, kRejournaling},
      {{kRejournaling}, kWalkDone, kJournaled},
      {{kJournaled, kRejournaling}, kDecided, kNone},
      // A reader. The first three rows replace whatever it had of the plan.
      {{kNone, kReceiving, kComplete, kBroken, kLeaving}, kBegin, kReceiving},
      {{kNone, kReceiving, kComplete, kBroken, kLeaving}, kLeave, kLeaving},
      {{kNone, kReceiving, kComplete, kBroken, kLeaving}, kKeep, kComplete},
      {{kReceiving}, kData, kReceiving},
      {{kReceiving}, kFinal, kComplete},
      {{kReceiving}, kBadData, kBroken},
      {{kComplete}, kData, kBroken},
      {{kReceiving, kComplete, kBroken, kLeaving}, kAdopt, kNone},
      {{kReceiving, kComplete, kBroken, kLeaving}, kDrop, kNone},
  };
  for (const StagedTransition& row : kTable) {
    if (row.event == event && row.from.Contains(phase)) return row.to;
  }
  return std::nullopt;
}

// The phase of one move. Only the table can change it. Thread-compatible.
class StagedState {
 public:
  constexpr StagedPhase phase() const { return phase_; }
  // Returns false and changes nothing if the table has no such transition. That is never fatal,
  // because the bytes of a file or a peer can raise a reader's events in any order.
  constexpr bool Apply(StagedEvent event) {
    const std::optional<StagedPhase> next = NextPhase(phase_, event);
    phase_ = next.value_or(phase_);
    return next.has_value();
  }

 private:
  StagedPhase phase_ = StagedPhase::kNone;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_STAGED_PHASE_H_
