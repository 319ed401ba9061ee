// The two ends of a running slot move: each is a step machine and the state that its outputs act
// on. Internal to MigrationManager. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_MANAGER_MOVES_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_MANAGER_MOVES_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "node/cluster/migration/entry_parts.h"
#include "node/cluster/migration/migration_manager.h"
#include "node/cluster/migration/slot_journal.h"
#include "node/cluster/migration/staged_phase.h"
#include "node/command/announced_child.h"

namespace slotmesh::node {

class MigrationManager::Export : public SnapshotConsumer {
 public:
  Export(MigrationManager& manager, ledger::MovePlan plan, const slots::NodeId& peer,
         const slots::MapVersion& known_at, absl::Time now)
      : machine(std::move(plan), now),
        target(peer),
        leaving{machine.plan().plan, machine.plan().slots, known_at},
        parts(manager.parts_.part_sizes),
        manager_(manager) {}

  void OnEntry(const SnapshotItem& item) override {
    if (!flushed.contains(item.database)) manager_.TakeEntry(*this, item);
  }
  bool TakesInParts(const Entry& entry) const override { return parts.Takes(entry); }
  // The stream must end a value that it has begun. The target discards it if a flush came between.
  bool OnPart(const SnapshotItem& item) override {
    if (flushed.contains(item.database) && !parts.begun()) return true;
    return manager_.TakePart(*this, parts, item);
  }
  void OnEncoded(EncodedPiece piece) override { manager_.TakeEncoded(*this, piece); }
  void OnAwaited() override { manager_.Schedule(); }
  // A client that waits for a big value must not wait for the network as well.
  bool WantsMore() const override {
    return machine.wants_entries(/*awaited=*/walk != nullptr && walk->waited_for());
  }

  MigrationSource machine;
  slots::NodeId target;
  const StagedPlan leaving;  // The arguments of LEAVE.
  StagedState state;         // kNone or kLeaveJournaled.
  uint64_t copies = 0;       // Journal::copies() at the last LEAVE. Later copies lack the LEAVE.
  EntryParts parts;          // Splits the big value that is being sent.
  std::unique_ptr<SnapshotWalk> walk;
  std::optional<AnnouncedChild> child;  // While the walk has one.
  // Whole databases whose FLUSHDB is in the stream. The walk still hands out their older keys.
  std::set<int> flushed;
  bool wants_walk = false;           // The walk starts as soon as no other snapshot has the slots.
  bool sent_ahead = false;           // Modules were asked for commands to send ahead of the keys.
  bool feeding = false;              // The walk has started, so writes are forwarded to the target.
  bool copy_ended = false;           // The machine needs no more keys or writes.
  bool slows_writers = false;        // Writes to the slots are being throttled.
  bool holds_modules = false;        // Modules' commands that may write to the slots wait.
  std::optional<int64_t> fenced_ns;  // Monotonic time at which writes were fenced.
  std::optional<int64_t> complete_ns;  // Monotonic time at which reads were fenced too.
  bool committed = false;              // Valid once the ledger has decided.
  std::string end_reason;

 private:
  MigrationManager& manager_;
};

class MigrationManager::Import {
 public:
  Import(ledger::MovePlan plan, const slots::NodeId& peer, const slots::MapVersion& known_at)
      : machine(std::move(plan)),
        source(peer),
        staged{machine.plan().plan, machine.plan().slots, known_at} {}

  MigrationTarget machine;
  slots::NodeId source;
  const StagedPlan staged;  // The arguments of BEGIN.
  StagedState state;        // kNone, kJournaled or kRejournaling.
  uint64_t copies = 0;      // Journal::copies() at the last BEGIN. Later copies lack the BEGIN.
  std::unique_ptr<Staging> staging;   // Null before the first data frame and after a failure.
  std::unique_ptr<StagingWalk> walk;  // Not null in kRejournaling.
  bool skipped_pieces = false;        // Pieces were staged while the journal had no reader.
  bool expected = false;  // The import is complete, so requests for its slots wait here.
  // Journal::data_offset() after the final record. Files and in-sync replicas must reach it.
  std::optional<uint64_t> stored_offset;
  // A recent Journal::data_offset(). Staging pauses if files or replicas lag behind it.
  uint64_t kept_mark = 0;
  // Ordinary databases that were empty here when a client flushed them during this move.
  std::set<int> flushed;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_MANAGER_MOVES_H_
