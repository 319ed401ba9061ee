#include "admin/diagnosis/finding_starts.h"

#include <algorithm>

namespace slotmesh::admin {

void DateFindings(const FindingStarts& starts, std::optional<absl::Time> otherwise,
                  std::vector<Finding>* findings) {
  for (Finding& finding : *findings) {
    const auto found = starts.find({std::string(NameOf(finding.state)), finding.node});
    finding.since = found == starts.end() ? otherwise : found->second;
  }
}

FindingStarts StartsOf(const std::vector<Finding>& findings, absl::Time now) {
  FindingStarts starts;
  for (const Finding& finding : findings)
    starts[{std::string(NameOf(finding.state)), finding.node}] = finding.since.value_or(now);
  return starts;
}

std::string InfoFieldOfStart(std::string state) {
  std::ranges::replace(state, '-', '_');
  return "finding_" + state + "_since_ms";
}

}  // namespace slotmesh::admin
