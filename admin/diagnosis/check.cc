#include "admin/diagnosis/check.h"

#include <algorithm>

#include "admin/diagnosis/check_parts.h"
#include "admin/diagnosis/finding_starts.h"

namespace slotmesh::admin {
namespace {

std::vector<Finding> UndatedFindings(const ClusterView& view) {
  std::vector<Finding> findings;
  if (!check::CheckOwnIdentity(view, &findings)) return findings;
  if (check::CheckLedger(view, &findings)) {
    check::CheckShards(view, &findings);
    check::CheckSlots(view, &findings);
    check::CheckPlacement(view, &findings);
  }
  check::CheckMembers(view, &findings);
  check::CheckModules(view, &findings);
  check::CheckSharedConfig(view, &findings);
  check::CheckBackup(view, &findings);
  check::CheckPeers(view, &findings);
  check::CheckService(view, &findings);
  // A stuck engine's view is out of date, so the other findings may no longer be true.
  if (view.stuck_for != absl::ZeroDuration()) {
    std::erase_if(findings, [&](const Finding& finding) {
      return finding.state != ClusterCondition::kNodeBusy || finding.node != view.myself;
    });
  }
  // The router decides whether requests are served. The diagnosis must never contradict it.
  if (!view.ok && HealthOf(findings) != "error") {
    findings.push_back({.severity = Finding::Severity::kError,
                        .state = ClusterCondition::kNotServing,
                        .node = view.myself,
                        .cause = view.reason,
                        .consequence = "Clients of this node get CLUSTERDOWN.",
                        .advice = "If this lasts longer than a few seconds, read the node's log",
                        .command = check::Slotmesh(view, "logs")});
  }
  std::stable_sort(findings.begin(), findings.end(), [](const Finding& a, const Finding& b) {
    return a.severity != b.severity ? a.severity > b.severity : a.state < b.state;
  });
  return findings;
}

}  // namespace

std::vector<Finding> Check(const ClusterView& view) {
  std::vector<Finding> findings = UndatedFindings(view);
  if (view.finding_starts.has_value()) DateFindings(*view.finding_starts, view.now, &findings);
  return findings;
}

}  // namespace slotmesh::admin
