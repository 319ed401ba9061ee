#include "node/cluster/control/ledger_files.h"

#include <utility>
#include <vector>

#include "slots/base/status_macros.h"
#include "slots/ledger/ledger_driver.h"

namespace slotmesh::node {

absl::StatusOr<std::unique_ptr<ledger::Ledger>> LedgerFiles::Open(
    const ledger::LedgerOptions& options, const slots::LogId& log, absl::Time now,
    absl::BitGenRef random, std::vector<std::string>* notes) {
  auto opened = ledger::OpenLedger(options, log, storage_, now, random, notes);
  if (!opened.ok() || (*opened)->log() == log) return opened;
  // The node crashed after it saved the new log's id and before it discarded the old log.
  RETURN_IF_ERROR(storage_.Discard());
  return ledger::OpenLedger(options, log, storage_, now, random, notes);
}

void LedgerFiles::Merge(ledger::Persist next) {
  if (!unwritten_.has_value() || next.snapshot != nullptr) {
    unwritten_ = std::move(next);
    return;
  }
  unwritten_->id = next.id;
  unwritten_->hard = next.hard;
  std::vector<ledger::LogEntry>& entries = unwritten_->entries;
  for (ledger::LogEntry& entry : next.entries) {
    while (!entries.empty() && entries.back().index >= entry.index) entries.pop_back();
    entries.push_back(std::move(entry));
  }
}

absl::Status LedgerFiles::Store(ledger::Ledger& ledger, absl::Time now, ledger::LedgerOutput* out) {
  for (;;) {
    for (ledger::Persist& persist : std::exchange(out->persists, {})) Merge(std::move(persist));
    if (!writing_.has_value() && unwritten_.has_value()) {
      RETURN_IF_ERROR(storage_.Write(*unwritten_));
      writing_ = Batch{unwritten_->id, queue_.ledger_end()};
      unwritten_.reset();
    }
    if (!writing_.has_value() || !queue_.LedgerReached(writing_->end)) return absl::OkStatus();
    ledger.Step(now, ledger::StoredInput{writing_->persist}, out);
    writing_.reset();
  }
}

absl::Status LedgerFiles::SaveRecord(const NodeRecord& record) {
  absl::Status status = record_file_.Save(record);
  record_changed_ = false;
  record_end_ = queue_.ledger_end();
  return status;
}

absl::Status LedgerFiles::SaveRecordIfDue(const NodeRecord& record) {
  return record_changed_ && queue_.LedgerReached(record_end_) ? SaveRecord(record)
                                                              : absl::OkStatus();
}

absl::StatusOr<ledger::ServerRecord> LedgerFiles::BeginLog(const NodeRecord& record,
                                                           ledger::ServerId server) {
  writing_.reset();
  unwritten_.reset();
  absl::Status status = SaveRecord(record);
  if (status.ok()) status = storage_.Discard();
  if (status.ok()) status = storage_.Initialize(server, record.log);
  if (!status.ok()) return status;
  return ledger::ServerRecord{.server = server, .log = record.log};
}

absl::StatusOr<ledger::ServerRecord> LedgerFiles::Recover(const slots::LogId& log,
                                                          const ledger::Recovery& recovery) {
  writing_.reset();
  unwritten_.reset();
  const ledger::Persist& first = recovery.persist;
  RETURN_IF_ERROR(storage_.Replace(recovery.server, first));
  return ledger::ServerRecord{recovery.server, log, first.hard, first.snapshot, first.entries};
}

}  // namespace slotmesh::node
