// SlotCommands (node/persist/slot_commands.h) over the node's own keyspace.
//
// In cluster mode the command table has CLUSTER STAGED and FLUSHSLOT, and the keyspace keeps keys
// by slot. A server alone looks at all its keys to find those of a slot, so that commands about
// several slots that follow each other are carried out together.
//
// Engine thread only. Borrows the engine. Memory: the names of the keys that go, at once; the data
// of moves that the stream has begun and not ended.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_SLOT_COMMAND_RUNNER_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_SLOT_COMMAND_RUNNER_H_

#include <map>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/cluster/migration/staged_moves.h"
#include "node/engine/engine.h"
#include "node/persist/slot_commands.h"
#include "slots/base/log.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class SlotCommandRunner : public SlotCommands {
 public:
  // `reclaimer` frees what is dropped; null: on the spot.
  SlotCommandRunner(Engine& engine, Log& log, Reclaimer* reclaimer)
      : engine_(engine), log_(log), staged_(engine, log, reclaimer) {}

  absl::StatusOr<bool> Take(Args words) override;
  void Settle() override;
  void NoteImport(std::string_view name, const slots::SlotSet& slots) override {
    imports_[std::string(name)] = slots;
  }
  void EndMoves() override;

 private:
  bool alone() const { return !engine_.keyspace.cluster(); }
  absl::StatusOr<bool> TakeCluster(Args words);
  absl::Status Trim(Args words);
  absl::Status Sync(Args words);
  void Remove(const slots::SlotSet& slots);

  Engine& engine_;
  Log& log_;
  slots::SlotSet leaving_;                         // Their keys go with the next Settle().
  std::map<std::string, slots::SlotSet> imports_;  // Of Valkey, by name: under way.
  StagedMoves staged_;                             // Of a server alone.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_SLOT_COMMAND_RUNNER_H_
