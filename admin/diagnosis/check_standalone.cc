#include "admin/diagnosis/check_standalone.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "admin/diagnosis/check_parts.h"
#include "admin/diagnosis/finding_starts.h"
#include "admin/view/health_report.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

class StandaloneCheck {
 public:
  explicit StandaloneCheck(const StandaloneState& node) : node_(node), address_(node.address) {}

  std::vector<Finding> Run() {
    CheckService();
    CheckFiles();
    CheckMemory();
    CheckReplication();
    CheckPace();
    CheckCertificate();
    CheckBackup();
    return std::move(findings_);
  }

 private:
  using Severity = Finding::Severity;
  using State = ClusterCondition;

  std::string Call(std::string_view command) const {
    return StrCat("slotmesh call ", ShellWord(address_), " ", command);
  }
  std::string Logs() const { return StrCat("slotmesh logs ", ShellWord(address_)); }

  void CheckService() {
    if (node_.report.Has(Symptom::kLoading)) {
      findings_.push_back({.severity = Severity::kError,
                           .state = State::kLoading,
                           .cause = StrCat(address_, " is loading its data"),
                           .consequence = "Requests to it fail with LOADING.",
                           .advice = "Wait."});
    }
    if (!node_.report.Has(Symptom::kWritesPaused)) return;
    findings_.push_back({.severity = Severity::kError,
                         .state = State::kClientsPaused,
                         .cause = StrCat(address_, " is paused by CLIENT PAUSE"),
                         .consequence = "Writes to it wait until the pause ends.",
                         .advice = "If the pause is not intended, end it",
                         .command = Call("CLIENT UNPAUSE")});
  }

  void CheckFiles() {
    const std::pair<Symptom, const char*> files[] = {
        {Symptom::kSaveFailed, "save its RDB file"},
        {Symptom::kAofWriteFailed, "write its append-only file"},
        {Symptom::kAofRewriteFailed, "rewrite its append-only file"}};
    for (const auto& [symptom, what] : files) {
      if (!node_.report.Has(symptom)) continue;
      findings_.push_back(
          {.severity = Severity::kError,
           .state = State::kSaveFailing,
           .cause = StrCat(address_, " cannot ", what),
           .consequence = "Writes may fail with MISCONF, and a restart may lose writes.",
           .advice = "Free space on its disk, or repair its directory. Its log names the reason",
           .command = Logs()});
    }
  }

  // A cache that evicts is full by design. It stays above its limit only if it finds no key to
  // evict.
  void CheckMemory() {
    constexpr uint64_t kMiB = 1 << 20;
    const uint64_t limit = node_.report.memory_limit_bytes;
    const uint64_t used = node_.counted_bytes;
    const bool full = used > limit && (!node_.evicts || node_.over_limit_ms >= 1000);
    const bool nearly_full = !node_.evicts && used >= limit / 100 * kNearlyFullPercent;
    if (limit == 0 || node_.link.has_value() || (!full && !nearly_full)) return;
    findings_.push_back(
        {.severity = full ? Severity::kError : Severity::kWarning,
         .state = State::kMemoryFull,
         .cause = StrCat(address_, " uses ", used / kMiB, " MiB with a maxmemory of ", limit / kMiB,
                         " MiB, and cannot evict keys"),
         .consequence = "Above the limit, writes that need memory fail with OOM.",
         .advice = "Delete keys, or set an evicting maxmemory-policy. If its machine has memory to "
                   "spare, raise the limit",
         .command = Call(StrCat("CONFIG SET maxmemory ", used / kMiB * 3 / 2 + 2, "mb"))});
  }

  void CheckReplication() {
    const auto& link = node_.link;
    if (link.has_value() && link->syncing) {
      findings_.push_back({.state = State::kReplicaSyncing,
                           .cause = StrCat(address_, " is taking a copy from ", link->address)});
    } else if (link.has_value() && !link->up) {
      findings_.push_back(
          {.severity = Severity::kWarning,
           .state = State::kReplicaLinkDown,
           .cause = StrCat(address_, " has no link to its primary ", link->address),
           .consequence = "Its copy gets older.",
           .advice = "Check masterauth, TLS and the network. The log shows the attempts",
           .command = Logs()});
    }
    const uint64_t good = node_.good_replicas.value_or(node_.min_replicas);
    if (good >= node_.min_replicas || link.has_value()) return;
    findings_.push_back(
        {.severity = Severity::kError,
         .state = State::kTooFewCopies,
         .cause =
             StrCat(address_, " has fewer up-to-date replicas than min-replicas-to-write requires"),
         .consequence = "Writes to it fail with NOREPLICAS.",
         .advice = "Start or add a replica. To accept writes with fewer copies until then",
         .command = Call(StrCat("CONFIG SET min-replicas-to-write ", good))});
  }

  void CheckPace() {
    if (node_.full_syncs_in_a_row >= kFullSyncsInARowMax) {
      findings_.push_back(check::FullSyncsRepeat(address_, Logs()));
    }
    if (node_.replicas_lag_seconds >= kReplicaLagSecondsMax) {
      findings_.push_back(check::ReplicaLagging(address_, Call("INFO replication")));
    }
  }

  void CheckCertificate() {
    constexpr uint64_t kDaySeconds = 24 * 60 * 60;
    const uint64_t seconds = node_.certificate_seconds_left.value_or(UINT64_MAX);
    if (seconds > kCertificateNoticeDays * kDaySeconds) return;
    findings_.push_back(
        {.severity = seconds == 0 ? Severity::kError : Severity::kWarning,
         .state = seconds == 0 ? State::kCertificateExpired : State::kCertificateExpiring,
         .cause =
             StrCat("the TLS certificate of ", address_,
                    seconds == 0 ? " has expired"
                                 : " expires within " + Counted(seconds / kDaySeconds + 1, "day")),
         .consequence = "New TLS connections fail after its expiry.",
         .advice = "Replace its certificate files, and let it check for new ones",
         .command = Call("CONFIG SET tls-auto-reload-interval 60")});
  }

  void CheckBackup() {
    const uint64_t age = node_.report.backup_age_seconds.value_or(0);
    if (!node_.report.Has(Symptom::kBackupFailing) && age <= kBackupAgeSecondsMax) return;
    findings_.push_back(check::BackupBehind(address_, age, Call("INFO persistence")));
  }

  const StandaloneState& node_;
  const std::string& address_;
  std::vector<Finding> findings_;
};

}  // namespace

std::vector<Finding> CheckStandalone(const StandaloneState& node) {
  std::vector<Finding> findings = StandaloneCheck(node).Run();
  DateFindings(node.finding_starts, std::nullopt, &findings);
  return findings;
}

}  // namespace slotmesh::admin
