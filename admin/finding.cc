#include "admin/finding.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "slots/strings.h"

namespace slotmesh::admin {

std::string_view NameOf(ClusterCondition state) {
  switch (state) {
    case ClusterCondition::kLedgerMissing:
      return "ledger-missing";
    case ClusterCondition::kAddressChanged:
      return "address-changed";
    case ClusterCondition::kMajorityAway:
      return "majority-away";
    case ClusterCondition::kNoLeader:
      return "no-leader";
    case ClusterCondition::kNotFormed:
      return "not-formed";
    case ClusterCondition::kLoading:
      return "loading";
    case ClusterCondition::kFailoverPending:
      return "failover-pending";
    case ClusterCondition::kDataMissing:
      return "data-missing";
    case ClusterCondition::kShardDown:
      return "shard-down";
    case ClusterCondition::kSlotsUnassigned:
      return "slots-unassigned";
    case ClusterCondition::kCertificateExpired:
      return "certificate-expired";
    case ClusterCondition::kSaveFailing:
      return "save-failing";
    case ClusterCondition::kMemoryFull:
      return "memory-full";
    case ClusterCondition::kTooFewCopies:
      return "too-few-copies";
    case ClusterCondition::kNodeDown:
      return "node-down";
    case ClusterCondition::kNotServing:
      return "not-serving";
    case ClusterCondition::kNodeSuspected:
      return "node-suspected";
    case ClusterCondition::kFewVoters:
      return "few-voters";
    case ClusterCondition::kReplicaLinkDown:
      return "replica-link-down";
    case ClusterCondition::kMoveStalled:
      return "move-stalled";
    case ClusterCondition::kSlotsOpen:
      return "slots-open";
    case ClusterCondition::kShardWithoutCopy:
      return "shard-without-copy";
    case ClusterCondition::kClockSkew:
      return "clock-skew";
    case ClusterCondition::kCertificateExpiring:
      return "certificate-expiring";
    case ClusterCondition::kVersionsMixed:
      return "versions-mixed";
    case ClusterCondition::kNodeJoining:
      return "node-joining";
    case ClusterCondition::kReplicaSyncing:
      return "replica-syncing";
    case ClusterCondition::kSlotsMoving:
      return "slots-moving";
    case ClusterCondition::kSlotsUneven:
      return "slots-uneven";
  }
  return "unknown";
}

std::string_view NameOf(Finding::Severity severity) {
  switch (severity) {
    case Finding::Severity::kInfo:
      return "info";
    case Finding::Severity::kWarning:
      return "warning";
    case Finding::Severity::kError:
      return "error";
  }
  return "unknown";
}

std::string AdviceWithCommand(const Finding& finding) {
  return finding.command.empty() ? finding.advice : StrCat(finding.advice, ": ", finding.command);
}

std::string_view HealthOf(const std::vector<Finding>& findings) {
  Finding::Severity worst = Finding::Severity::kInfo;
  for (const Finding& finding : findings) worst = std::max(worst, finding.severity);
  return worst == Finding::Severity::kInfo ? "ok" : NameOf(worst);
}

std::string StateNames(const std::vector<Finding>& findings) {
  std::vector<std::string> names;
  for (const Finding& finding : findings) {
    const std::string_view name = NameOf(finding.state);
    const bool listed = std::find(names.begin(), names.end(), name) != names.end();
    if (finding.severity != Finding::Severity::kInfo && !listed) names.emplace_back(name);
  }
  return absl::StrJoin(names, ",");
}

}  // namespace slotmesh::admin
