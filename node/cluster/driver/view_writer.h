// Writes the view file (node/cluster/driver/view_file.h) on a thread of its own, so that a slow
// disk never delays heartbeats, leases or ledger entries.
//
// It saves only the newest view, and the last one when it is destroyed. Thread-safe.
#ifndef SLOTMESH_NODE_CLUSTER_DRIVER_VIEW_WRITER_H_
#define SLOTMESH_NODE_CLUSTER_DRIVER_VIEW_WRITER_H_

#include <chrono>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "node/threads/paced_writer.h"
#include "slots/base/log.h"
#include "slots/ledger/log_disk.h"
#include "slots/ledger/view.h"

namespace slotmesh::node {

class ViewWriter {
 public:
  static constexpr std::chrono::milliseconds kPause{100};

  // Uses the file `<node_file>.map`. `log` must outlive the writer.
  static absl::StatusOr<std::unique_ptr<ViewWriter>> Open(const std::string& node_file, Log& log);
  ViewWriter(std::unique_ptr<ledger::LogDisk> folder, std::string name, Log& log);

  // The file's view at the start. Null if it was absent or damaged. Damage is logged.
  const std::shared_ptr<const ledger::View>& found() const { return found_; }
  // Never blocks on the disk. The writer retries a failed write, and logs the first failure.
  void Store(std::shared_ptr<const ledger::View> view);

 private:
  bool Save(const ledger::View& view);

  const std::unique_ptr<ledger::LogDisk> folder_;
  const std::string name_;
  Log& log_;
  std::shared_ptr<const ledger::View> found_;
  bool failing_ = false;  // Only Save() uses it.
  PacedWriter writer_{kPause};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_DRIVER_VIEW_WRITER_H_
