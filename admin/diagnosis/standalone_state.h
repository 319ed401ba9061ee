// The condition of a node outside cluster mode, from which its status and its findings are derived.
//
// The node fills it in directly for its console. The tool decodes it from INFO, which every release
// answers. Plain values.
#ifndef SLOTMESH_ADMIN_DIAGNOSIS_STANDALONE_STATE_H_
#define SLOTMESH_ADMIN_DIAGNOSIS_STANDALONE_STATE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "admin/view/cluster_view.h"
#include "admin/view/health_report.h"
#include "admin/view/info_fields.h"

namespace slotmesh::admin {

struct StandaloneState {
  struct PrimaryLink {
    std::string address;
    bool up;
    bool syncing;
  };

  const char* role() const { return link.has_value() ? "replica" : "primary"; }
  // Empty on a primary.
  const char* link_status() const { return !link.has_value() ? "" : link->up ? "up" : "down"; }

  std::string address;
  // Its version, its numbers, and the symptoms of loading, pauses, files and the backup.
  HealthReport report;
  uint64_t counted_bytes = 0;  // The memory that counts towards maxmemory.
  bool evicts = false;
  uint64_t over_limit_ms = 0;             // How long the node has been above maxmemory.
  std::optional<PrimaryLink> link;        // Absent on a primary.
  uint64_t min_replicas = 0;              // min-replicas-to-write.
  std::optional<uint64_t> good_replicas;  // Absent unless writes depend on them.
  uint64_t full_syncs_in_a_row = 0;
  uint64_t replicas_lag_seconds = 0;
  std::optional<uint64_t> certificate_seconds_left;  // 0 once the certificate has expired.
  FindingStarts finding_starts;
};

StandaloneState StandaloneStateOf(const std::string& address, const InfoFields& info,
                                  uint64_t min_replicas);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DIAGNOSIS_STANDALONE_STATE_H_
