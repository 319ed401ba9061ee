// The finding about the continuous backup.
#include <algorithm>
#include <vector>

#include "admin/diagnosis/check_parts.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::check {
namespace {

// The primaries with slots that do not record. Empty if none records.
std::vector<slots::NodeId> UnrecordedPrimaries(const ClusterView& view) {
  std::vector<slots::NodeId> unrecorded;
  bool any_records = false;
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    const NodeState& primary = view.StateOf(shard.primary);
    if (shard.slots.empty() || !primary.report.has_value() || !IsOnline(view, primary.id)) continue;
    any_records |= primary.report->backup_age_seconds.has_value();
    if (!primary.report->backup_age_seconds.has_value() && !primary.report->Has(Symptom::kLoading))
      unrecorded.push_back(primary.id);
  }
  if (!any_records) unrecorded.clear();
  return unrecorded;
}

}  // namespace

void CheckBackup(const ClusterView& view, Findings* out) {
  if (const std::vector<slots::NodeId> unrecorded = UnrecordedPrimaries(view);
      !unrecorded.empty()) {
    out->push_back(
        {.severity = Severity::kWarning,
         .state = State::kBackupBehind,
         .cause = StrCat("the continuous backup runs on other primaries, but not on ",
                         Addresses(view, unrecorded)),
         .consequence = "No new moment of any shard can be restored.",
         .advice = "Run slotmesh backup start, which sets backup-target on all members."});
  }
  std::vector<slots::NodeId> members;
  uint32_t age_seconds = view.BackupAgeSeconds().value_or(0);
  for (const NodeState& member : view.nodes) {
    const bool behind = member.report.has_value() && IsOnline(view, member.id) &&
                        member.report->backup_age_seconds > kBackupAgeSecondsMax;
    if (behind) age_seconds = std::max(age_seconds, member.report->backup_age_seconds.value_or(0));
    if (behind || Shows(view, member.id, Symptom::kBackupFailing)) members.push_back(member.id);
  }
  if (members.empty()) return;
  out->push_back(BackupBehind(Addresses(view, members), age_seconds,
                              Call(view, members.front(), "INFO persistence")));
}

Finding BackupBehind(const std::string& nodes, uint64_t age_seconds, const std::string& command) {
  return {
      .severity = Severity::kWarning,
      .state = State::kBackupBehind,
      .cause = StrCat("the continuous backup fails, is behind or has just had a fault on ", nodes),
      .consequence = StrCat("The last moment that it can restore is ", age_seconds, " s old."),
      .advice = "Repair what backup_error names. A backup_warning ends by itself",
      .command = command};
}

}  // namespace slotmesh::admin::check
