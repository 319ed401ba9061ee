// The diagnosis in few words: /healthz, and fields of CLUSTER INFO. Pure functions.
#ifndef SLOTMESH_ADMIN_MONITORING_HEALTH_TEXT_H_
#define SLOTMESH_ADMIN_MONITORING_HEALTH_TEXT_H_

#include <string>
#include <string_view>
#include <vector>

#include "admin/diagnosis/finding.h"

namespace slotmesh::admin {

// The body of /healthz. Its first line is `down_reason`, or "ok" or "degraded" if that is empty. A
// second line names the states, if there are any. The page needs no password, so it shows no
// address.
std::string RenderHealth(std::string_view down_reason, const std::vector<Finding>& findings);

// The lines of CLUSTER INFO. They hold only the names of the states, because redis-py fails on a
// value with a colon, such as an address.
std::string RenderInfoFields(const std::vector<Finding>& findings);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_MONITORING_HEALTH_TEXT_H_
