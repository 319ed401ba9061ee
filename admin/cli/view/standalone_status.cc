#include "admin/cli/view/standalone_status.h"

#include <vector>

#include "admin/diagnosis/check_standalone.h"
#include "admin/rpc/wire_finding.h"

namespace slotmesh::admin {

wire::ClusterStatus StandaloneStatus(const HostPort& node, std::string_view info,
                                     uint64_t min_replicas) {
  const InfoFields fields = ParseInfoFields(info);
  const StandaloneState state = StandaloneStateOf(ToText(node), fields, min_replicas);
  const HealthReport& report = state.report;
  wire::ClusterStatus status;
  status.set_standalone(true);
  wire::Node& row = *status.add_nodes();
  row.set_host(node.host);
  row.set_port(node.port);
  row.set_role(state.role());
  row.set_health("online");
  row.set_myself(true);
  row.set_measured(true);
  row.set_version(report.version);
  row.set_keys(report.keys);
  row.set_memory_bytes(report.memory_bytes);
  row.set_clients(report.clients);
  row.set_commands_per_second(static_cast<double>(report.commands_per_second));
  row.set_replication_offset(InfoNumber(fields, "master_repl_offset"));
  row.set_link(state.link_status());
  if (report.backup_age_seconds.has_value())
    status.set_backup_age_seconds(*report.backup_age_seconds);
  const std::vector<Finding> findings = CheckStandalone(state);
  for (const Finding& finding : findings) *status.add_findings() = ToWire(finding);
  status.set_state(HealthOf(findings) == "error" ? "fail" : "ok");
  return status;
}

}  // namespace slotmesh::admin
