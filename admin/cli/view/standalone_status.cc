#include "admin/cli/view/standalone_status.h"

#include <vector>

#include "absl/strings/numbers.h"
#include "admin/diagnosis/check_standalone.h"
#include "admin/rpc/wire_finding.h"

namespace slotmesh::admin {

wire::ClusterStatus StandaloneStatus(const HostPort& node, std::string_view info,
                                     uint64_t min_replicas) {
  const InfoFields fields = ParseInfoFields(info);
  wire::ClusterStatus status;
  status.set_standalone(true);
  wire::Node& row = *status.add_nodes();
  row.set_host(node.host);
  row.set_port(node.port);
  row.set_role(InfoField(fields, "role") == "master" ? "primary" : "replica");
  row.set_health("online");
  row.set_myself(true);
  row.set_measured(true);
  row.set_version(InfoField(fields, "slotmesh_version"));
  row.set_keys(InfoKeys(fields));
  row.set_memory_bytes(InfoNumber(fields, "used_memory"));
  row.set_clients(InfoNumber(fields, "connected_clients"));
  row.set_commands_per_second(static_cast<double>(InfoNumber(fields, "instantaneous_ops_per_sec")));
  row.set_replication_offset(InfoNumber(fields, "master_repl_offset"));
  row.set_link(InfoField(fields, "master_link_status"));
  if (uint32_t age = 0; absl::SimpleAtoi(InfoField(fields, "backup_restorable_age_seconds"), &age))
    status.set_backup_age_seconds(age);
  const std::vector<Finding> findings =
      CheckStandalone(StandaloneStateOf(ToText(node), fields, min_replicas));
  for (const Finding& finding : findings) *status.add_findings() = ToWire(finding);
  status.set_state(HealthOf(findings) == "error" ? "fail" : "ok");
  return status;
}

}  // namespace slotmesh::admin
