// A finding as the Admin service sends it. Pure.
#ifndef SLOTMESH_ADMIN_RPC_WIRE_FINDING_H_
#define SLOTMESH_ADMIN_RPC_WIRE_FINDING_H_

#include <string>

#include "admin/diagnosis/finding.h"
#include "admin/rpc/admin.pb.h"

namespace slotmesh::admin {

inline wire::Finding ToWire(const Finding& finding) {
  static_assert(static_cast<int>(Finding::Severity::kError) == wire::Finding::ERROR);
  wire::Finding out;
  out.set_severity(static_cast<wire::Finding::Severity>(finding.severity));
  out.set_state(std::string(NameOf(finding.state)));
  if (finding.since.has_value()) out.set_since_unix_ms(absl::ToUnixMillis(*finding.since));
  out.set_text(finding.cause);
  out.set_consequence(finding.consequence);
  out.set_safe_step(finding.safe_step);
  out.set_advice(AdviceWithCommand(finding));
  out.set_command(finding.command);
  if (!finding.node.is_zero()) out.set_node(finding.node.ToHex());
  return out;
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RPC_WIRE_FINDING_H_
