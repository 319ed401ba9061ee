// Carries the times at which findings began from one diagnosis to the next. Pure functions.
#ifndef SLOTMESH_ADMIN_DIAGNOSIS_FINDING_STARTS_H_
#define SLOTMESH_ADMIN_DIAGNOSIS_FINDING_STARTS_H_

#include <optional>
#include <string>
#include <vector>

#include "admin/diagnosis/finding.h"
#include "admin/view/cluster_view.h"

namespace slotmesh::admin {

// Sets Finding::since. A finding that `starts` lacks gets `otherwise`.
void DateFindings(const FindingStarts& starts, std::optional<absl::Time> otherwise,
                  std::vector<Finding>* findings);
// The input for the next diagnosis. A finding without a time begins `now`.
FindingStarts StartsOf(const std::vector<Finding>& findings, absl::Time now);
// The field of INFO in which a standalone node gives the start of this state.
std::string InfoFieldOfStart(std::string state);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DIAGNOSIS_FINDING_STARTS_H_
