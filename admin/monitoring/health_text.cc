#include "admin/monitoring/health_text.h"

#include "slots/base/strings.h"

namespace slotmesh::admin {

std::string RenderHealth(std::string_view down_reason, const std::vector<Finding>& findings) {
  const std::string_view serving = HealthOf(findings) == "error" ? "degraded" : "ok";
  const std::string states = StateNames(findings);
  return StrCat(down_reason.empty() ? serving : down_reason, "\n", states,
                states.empty() ? "" : "\n");
}

std::string RenderInfoFields(const std::vector<Finding>& findings) {
  return StrCat("cluster_health:", HealthOf(findings),
                "\r\ncluster_findings:", StateNames(findings), "\r\n");
}

}  // namespace slotmesh::admin
