// Finds the faults of this node that count only after a node timeout, because each of them is
// normal for a moment: a missing lease in a failover, a short pause, a replica that reconnects.
//
// Engine thread only. Borrows its sources. Tick() costs time linear in the number of this node's
// replicas, and at most three stat calls a second.
#ifndef SLOTMESH_NODE_MEMBER_LASTING_FAULTS_H_
#define SLOTMESH_NODE_MEMBER_LASTING_FAULTS_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "admin/view/health_report.h"
#include "node/member/own_health.h"
#include "slots/ids.h"

namespace slotmesh::node {

class LastingFaults {
 public:
  explicit LastingFaults(const HealthSources& sources);

  // Call several times a second.
  void Tick();
  // Records the present state of a fault. Tick() does this for those that the sources show.
  void Note(admin::Symptom symptom, bool present);
  // Adds the faults that had lasted long enough at the last Tick().
  void AddTo(admin::HealthReport* report) const;

 private:
  using Process = std::pair<slots::NodeId, slots::BootId>;

  bool HasLasted(int64_t since_ms) const;
  void InspectClients();
  void InspectFiles();
  void InspectReplicas();

  const HealthSources sources_;
  const std::string ledger_folder_;
  // All times are monotonic.
  int64_t now_ms_ = 0;
  int64_t next_file_check_ms_ = 0;
  int64_t refuses_until_ms_ = 0;
  uint64_t rejected_connections_ = 0;
  std::map<admin::Symptom, int64_t> present_since_ms_;
  std::map<Process, int64_t> silent_since_ms_;  // A restarted replica starts afresh.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_LASTING_FAULTS_H_
