// Keeps nodes.conf current, on a thread of its own.
//
// In a small cluster, the writer saves a change of members or addresses at once. It saves other
// changes at most once in each interval, so that thousands of ledger entries cause few writes. A
// failed write is logged and retried. The node keeps running, because nothing that it decides
// depends on this file.
//
// Two rules protect what the file held at start. The writer never replaces a list of nodes while
// the node has no map. It keeps the listed addresses until the node has a majority, because until
// then the ledger cannot learn new addresses, and a restart would lose the edits.
//
// Thread-safe. The destructor saves what is pending.
#ifndef SLOTMESH_NODE_CLUSTER_DRIVER_NODES_CONF_WRITER_H_
#define SLOTMESH_NODE_CLUSTER_DRIVER_NODES_CONF_WRITER_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"
#include "node/cluster/driver/nodes_conf_text.h"
#include "node/cluster/link/control_link.h"
#include "node/threads/lazy_thread.h"
#include "slots/base/log.h"
#include "slots/ledger/log_disk.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

class NodesConfWriter {
 public:
  struct Options {
    std::string name;        // The file in the folder.
    std::string text;        // Its content at start.
    ListedNodes listed;      // The nodes in that content.
    bool tls_first = false;  // See NodesConfContent.
    absl::Duration interval = absl::Seconds(1);
  };

  // Borrows `folder` for its own use alone, and `log`.
  NodesConfWriter(ledger::LogDisk& folder, Log& log, Options options);
  ~NodesConfWriter();
  NodesConfWriter(const NodesConfWriter&) = delete;
  NodesConfWriter& operator=(const NodesConfWriter&) = delete;

  // These three never wait for the disk. Nothing is written before the first SetPicture.
  void SetId(const slots::NodeId& id);
  void SetAddresses(const slots::NodeInfo& self);  // Ignores `self.id`.
  void SetPicture(const ClusterPicture& picture);
  // CLUSTER SAVECONFIG: writes the file now, even if nothing has changed. Waits for the disk.
  absl::Status Save() { return Write(/*always=*/true); }

 private:
  struct State {
    slots::NodeInfo self;
    std::shared_ptr<const slots::SlotMap> map;  // Null until there is a picture.
    std::shared_ptr<const ledger::View> view;
    std::vector<slots::NodeId> failed;
    bool had_majority = false;
  };

  void MarkPending(bool urgent) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Run();
  absl::Status Write(bool always);

  ledger::LogDisk& folder_;
  Log& log_;
  const Options options_;

  absl::Mutex file_mutex_;                         // Held during a write, and taken before mutex_.
  std::string text_ ABSL_GUARDED_BY(file_mutex_);  // The file's content.
  bool failing_ ABSL_GUARDED_BY(file_mutex_) = false;
  bool had_map_ ABSL_GUARDED_BY(file_mutex_) = false;

  absl::Mutex mutex_;
  State state_ ABSL_GUARDED_BY(mutex_);
  bool pending_ ABSL_GUARDED_BY(mutex_) = false;
  bool urgent_ ABSL_GUARDED_BY(mutex_) = false;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;

  LazyThread thread_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_DRIVER_NODES_CONF_WRITER_H_
