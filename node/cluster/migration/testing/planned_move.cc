#include "node/cluster/migration/testing/planned_move.h"

#include "node/cluster/migration/move_reporter.h"
#include "node/cluster/migration/records.h"
#include "node/codec/dump.h"
#include "slots/base/check.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {

PlannedMove::PlannedMove() {
  source().manager.reset();
  target().manager.reset();
  slots::SlotSet slots;
  slots.Add(slots::HashSlot("a"));
  plan_ = *world_.FindPlan(world_.Plan(slots, 1, 2));
  Settle();
}

void PlannedMove::BeginRecord(MoveNode& node) {
  MigrationRecord record = NewMigrationRecord(plan_, map(), /*now_ms=*/0);
  record.exporting = &node == &source();
  node.history.Begin(record);
}

void PlannedMove::Commit() {
  CHECK(world_.control().Apply(ledger::MoveCommitted{plan_.plan, plan_.source, plan_.target}).ok());
}

void PlannedMove::Abort() {
  CHECK(world_.control().Apply(ledger::MoveAborted{plan_.plan, "test"}).ok());
}

std::string RecordsOfKey(std::string_view key, bool last) {
  std::string records;
  AppendTime(&records, 1);
  AppendEntry(&records, {.key = key, .payload = DumpString("value")});
  if (last) AppendFinal(&records);
  return records;
}

std::vector<std::string> StagedVerbsOf(const KeptCopy& copy) {
  std::vector<std::string> verbs;
  for (const KeptCopy::Line& line : copy.lines()) {
    if (line.words.size() > 3 && line.words[1] == "STAGED") verbs.push_back(line.words[3]);
  }
  return verbs;
}

}  // namespace slotmesh::node
