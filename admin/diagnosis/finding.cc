#include "admin/diagnosis/finding.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr size_t kNamesShownMax = 10;

struct ConditionName {
  ClusterCondition state;
  std::string_view name;
};
constexpr ConditionName kConditionNames[] = {
    {ClusterCondition::kDuplicateNode, "duplicate-node"},
    {ClusterCondition::kClusterSplit, "cluster-split"},
    {ClusterCondition::kWrongCredentials, "wrong-credentials"},
    {ClusterCondition::kLedgerMissing, "ledger-missing"},
    {ClusterCondition::kAddressChanged, "address-changed"},
    {ClusterCondition::kNodeCutOff, "node-cut-off"},
    {ClusterCondition::kMajorityAway, "majority-away"},
    {ClusterCondition::kNoLease, "no-lease"},
    {ClusterCondition::kNoLeader, "no-leader"},
    {ClusterCondition::kCopyRetained, "copy-retained"},
    {ClusterCondition::kNotFormed, "not-formed"},
    {ClusterCondition::kLoading, "loading"},
    {ClusterCondition::kFailoverPending, "failover-pending"},
    {ClusterCondition::kDataMissing, "data-missing"},
    {ClusterCondition::kShardDown, "shard-down"},
    {ClusterCondition::kSlotsUnassigned, "slots-unassigned"},
    {ClusterCondition::kNodeBusy, "node-busy"},
    {ClusterCondition::kClientsFull, "clients-full"},
    {ClusterCondition::kClientsPaused, "clients-paused"},
    {ClusterCondition::kCertificateExpired, "certificate-expired"},
    {ClusterCondition::kSaveFailing, "save-failing"},
    {ClusterCondition::kMemoryFull, "memory-full"},
    {ClusterCondition::kTooFewCopies, "too-few-copies"},
    {ClusterCondition::kRelayFails, "relay-fails"},
    {ClusterCondition::kNodeDown, "node-down"},
    {ClusterCondition::kNotServing, "not-serving"},
    {ClusterCondition::kRequestsFail, "requests-fail"},
    {ClusterCondition::kNodeSuspected, "node-suspected"},
    {ClusterCondition::kFilesMissing, "files-missing"},
    {ClusterCondition::kDiskFailing, "disk-failing"},
    {ClusterCondition::kDiskNearlyFull, "disk-nearly-full"},
    {ClusterCondition::kDiskSlow, "disk-slow"},
    {ClusterCondition::kLinkBroken, "link-broken"},
    {ClusterCondition::kFewVoters, "few-voters"},
    {ClusterCondition::kReplicaLinkDown, "replica-link-down"},
    {ClusterCondition::kFullSyncsRepeat, "full-syncs-repeat"},
    {ClusterCondition::kReplicaLagging, "replica-lagging"},
    {ClusterCondition::kMoveStalled, "move-stalled"},
    {ClusterCondition::kSlotsOpen, "slots-open"},
    {ClusterCondition::kKeysStranded, "keys-stranded"},
    {ClusterCondition::kShardWithoutCopy, "shard-without-copy"},
    {ClusterCondition::kCopiesTogether, "copies-together"},
    {ClusterCondition::kStandbyIsPrimary, "standby-is-primary"},
    {ClusterCondition::kBackupBehind, "backup-behind"},
    {ClusterCondition::kScriptBlocked, "script-blocked"},
    {ClusterCondition::kModuleMissing, "module-missing"},
    {ClusterCondition::kConfigNotApplied, "config-not-applied"},
    {ClusterCondition::kRotationUnfinished, "rotation-unfinished"},
    {ClusterCondition::kRetiredSecret, "retired-secret"},
    {ClusterCondition::kHiddenUserDiffers, "hidden-user-differs"},
    {ClusterCondition::kUsersDiffer, "users-differ"},
    {ClusterCondition::kSettingsDiffer, "settings-differ"},
    {ClusterCondition::kModulesDiffer, "modules-differ"},
    {ClusterCondition::kDatabasesExposed, "databases-exposed"},
    {ClusterCondition::kClockSkew, "clock-skew"},
    {ClusterCondition::kCertificateExpiring, "certificate-expiring"},
    {ClusterCondition::kVersionsMixed, "versions-mixed"},
    {ClusterCondition::kPasswordOnlyShared, "password-only-shared"},
    {ClusterCondition::kNodeJoining, "node-joining"},
    {ClusterCondition::kReplicaSyncing, "replica-syncing"},
    {ClusterCondition::kSlotsMoving, "slots-moving"},
    {ClusterCondition::kSlotsUneven, "slots-uneven"},
    {ClusterCondition::kPrimariesUneven, "primaries-uneven"},
};

constexpr bool NamesEveryConditionInOrder() {
  int next = 0;
  for (const ConditionName& row : kConditionNames) {
    if (static_cast<int>(row.state) != next++) return false;
  }
  return next == static_cast<int>(ClusterCondition::kLast) + 1;
}
static_assert(NamesEveryConditionInOrder());

}  // namespace

std::string_view NameOf(ClusterCondition state) {
  return kConditionNames[static_cast<size_t>(state)].name;
}

std::optional<ClusterCondition> ConditionNamed(std::string_view name) {
  for (const ConditionName& row : kConditionNames) {
    if (row.name == name) return row.state;
  }
  return std::nullopt;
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

std::string ShellWord(std::string_view text) {
  const auto is_plain = [](char c) {
    return absl::ascii_isalnum(c) || std::string_view("_-.:/@").contains(c);
  };
  if (!text.empty() && std::all_of(text.begin(), text.end(), is_plain)) return std::string(text);
  return StrCat("'", absl::StrReplaceAll(ToAbsl(text), {{"'", "'\\''"}}), "'");
}

std::string ListOfNames(std::vector<std::string> names) {
  std::sort(names.begin(), names.end());
  if (names.size() > kNamesShownMax) {
    const size_t hidden = names.size() - kNamesShownMax;
    names.resize(kNamesShownMax);
    names.push_back(StrCat(hidden, " more"));
  }
  std::string text;
  for (size_t i = 0; i < names.size(); ++i) {
    if (i > 0) text += i + 1 == names.size() ? " and " : ", ";
    text += names[i];
  }
  return text;
}

void Finding::WithdrawCommand(std::string new_advice) {
  safe_step.clear();
  advice = std::move(new_advice);
  command.clear();
}

std::string WholeAdvice(const Finding& finding) {
  return StrCat(finding.safe_step, finding.destructive() ? " " : "", finding.advice);
}

std::string AdviceWithCommand(const Finding& finding) {
  return StrCat(WholeAdvice(finding), finding.command.empty() ? "" : ": ", finding.command);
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
