// The finding about the continuous backup.
#include <vector>

#include "admin/diagnosis/check_parts.h"
#include "slots/strings.h"

namespace slotmesh::admin::check {

void CheckBackup(const ClusterView& view, Findings* out) {
  std::vector<slots::NodeId> members;
  for (const NodeState& member : view.nodes) {
    const bool behind = member.report.has_value() && IsOnline(view, member.id) &&
                        member.report->backup_age_seconds > kBackupAgeSecondsMax;
    if (behind || Shows(view, member.id, Symptom::kBackupFailing)) members.push_back(member.id);
  }
  if (members.empty()) return;
  out->push_back(BackupBehind(Addresses(view, members), view.BackupAgeSeconds().value_or(0),
                              Call(view, members.front(), "INFO persistence")));
}

Finding BackupBehind(const std::string& nodes, uint64_t age_seconds, const std::string& command) {
  return {.severity = Severity::kWarning,
          .state = State::kBackupBehind,
          .cause = StrCat("the continuous backup fails or is behind on ", nodes),
          .consequence = StrCat("The last moment that it can restore is ", age_seconds, " s old."),
          .advice = "Repair the target or the node's disk. backup_error names the cause",
          .command = command};
}

}  // namespace slotmesh::admin::check
