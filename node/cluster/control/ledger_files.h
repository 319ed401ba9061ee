// Writes the ledger and the node's record through a DiskQueue.
//
// Each has at most one write under way. Later changes merge into the next one, so that a slow disk
// syncs once for many entries. Errors occur only before DiskQueue::Start. Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_LEDGER_FILES_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_LEDGER_FILES_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/cluster/control/disk_queue.h"
#include "node/cluster/control/node_record.h"
#include "slots/ledger/ledger.h"
#include "slots/ledger/storage.h"

namespace slotmesh::node {

class LedgerFiles {
 public:
  // Borrows all three. `storage` and `record_file` write through `queue`.
  LedgerFiles(const DiskQueue& queue, ledger::Storage& storage, NodeFile& record_file)
      : queue_(queue), storage_(storage), record_file_(record_file) {}

  // Opens the ledger of `log`, before DiskQueue::Start. Appends lines for the log to *notes.
  absl::StatusOr<std::unique_ptr<ledger::Ledger>> Open(const ledger::LedgerOptions& options,
                                                       const slots::LogId& log, absl::Time now,
                                                       absl::BitGenRef random,
                                                       std::vector<std::string>* notes);
  // Takes out->persists, and tells `ledger` what has become durable.
  absl::Status Store(ledger::Ledger& ledger, absl::Time now, ledger::LedgerOutput* out);
  void MarkRecordChanged() { record_changed_ = true; }
  absl::Status SaveRecordIfDue(const NodeRecord& record);

  // Both replace the stored log, and return what the next ledger starts from.
  absl::StatusOr<ledger::ServerRecord> BeginLog(const NodeRecord& record, ledger::ServerId server);
  absl::StatusOr<ledger::ServerRecord> Recover(const slots::LogId& log,
                                               const ledger::Recovery& recovery);

 private:
  struct Batch {
    uint64_t persist = 0;  // The id of the last one.
    uint64_t end = 0;      // Its position in the queue.
  };

  absl::Status SaveRecord(const NodeRecord& record);
  void Merge(ledger::Persist next);

  const DiskQueue& queue_;
  ledger::Storage& storage_;
  NodeFile& record_file_;
  std::optional<Batch> writing_;
  std::optional<ledger::Persist> unwritten_;  // Bounded by the ledger's snapshots.
  bool record_changed_ = false;
  uint64_t record_end_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_LEDGER_FILES_H_
