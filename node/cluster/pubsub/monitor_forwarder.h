// Brings the lines of MONITOR to the monitors on the single ports of other nodes.
//
// A node that has such a monitor announces that to all others, and repeats it every second. The
// others send it a frame for each command of a single-port client, until the announcements stop:
//
//   line   11, tenant, text          since protocol 4
//
// Lines may be lost like messages. Engine thread only; borrows its parts.
#ifndef SLOTMESH_NODE_CLUSTER_PUBSUB_MONITOR_FORWARDER_H_
#define SLOTMESH_NODE_CLUSTER_PUBSUB_MONITOR_FORWARDER_H_

#include <cstdint>
#include <map>
#include <string_view>

#include "node/clients/monitors.h"
#include "node/cluster/pubsub/confirmations.h"
#include "node/cluster/pubsub/forwarder.h"
#include "node/engine/all_nodes.h"
#include "slots/ids.h"

namespace slotmesh::node {

class MonitorForwarder {
 public:
  static constexpr int64_t kAnnounceMillis = 1000;
  // A node gets lines for so long after its last announcement.
  static constexpr int64_t kWatchMillis = 3 * kAnnounceMillis;

  // Serves Topic::kMonitor, so `all_nodes` must get no frame after this is gone.
  MonitorForwarder(Monitors& monitors, PubSubNetwork& network, AllNodes& all_nodes,
                   Confirmations& confirmations);
  ~MonitorForwarder() { monitors_.set_remote(nullptr); }
  MonitorForwarder(const MonitorForwarder&) = delete;
  MonitorForwarder& operator=(const MonitorForwarder&) = delete;

  // REQUIRES: the frame's tag is PubSubTag::kMonitorLine.
  void OnFrame(const slots::NodeId& from, std::string_view frame);
  // Call several times a second, with a monotonic time.
  void Tick(int64_t now_ms);

 private:
  void Send(std::string_view tenant, std::string_view line);

  Monitors& monitors_;
  PubSubNetwork& network_;
  AllNodes& all_nodes_;
  Confirmations& confirmations_;
  std::map<slots::NodeId, int64_t> watchers_;  // With the time of the last announcement.
  int64_t now_ms_ = 0;
  int64_t announced_ms_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_PUBSUB_MONITOR_FORWARDER_H_
