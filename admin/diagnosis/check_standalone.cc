#include "admin/diagnosis/check_standalone.h"

#include <string_view>
#include <utility>

#include "admin/diagnosis/check_parts.h"
#include "admin/view/health_report.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

class StandaloneCheck {
 public:
  StandaloneCheck(const std::string& address, const InfoFields& fields)
      : address_(address), fields_(fields) {}

  std::vector<Finding> Run(uint64_t min_replicas) {
    CheckService();
    CheckFiles();
    CheckMemory();
    CheckReplication(min_replicas);
    CheckPace();
    CheckCertificate();
    CheckBackup();
    return std::move(findings_);
  }

 private:
  using Severity = Finding::Severity;
  using State = ClusterCondition;

  std::string Text(const std::string& name) const { return InfoField(fields_, name); }
  uint64_t Number(const std::string& name) const { return InfoNumber(fields_, name); }

  std::string Call(std::string_view command) const {
    return StrCat("slotmesh call ", ShellWord(address_), " ", command);
  }
  std::string Logs() const { return StrCat("slotmesh logs ", ShellWord(address_)); }

  void CheckService() {
    if (Text("loading") == "1") {
      findings_.push_back({.severity = Severity::kError,
                           .state = State::kLoading,
                           .cause = StrCat(address_, " is loading its data"),
                           .consequence = "Requests to it fail with LOADING.",
                           .advice = "Wait."});
    }
    if (Text("paused_reason") != "client_pause") return;
    findings_.push_back({.severity = Severity::kError,
                         .state = State::kClientsPaused,
                         .cause = StrCat(address_, " is paused by CLIENT PAUSE"),
                         .consequence = "Writes to it wait until the pause ends.",
                         .advice = "If the pause is not intended, end it",
                         .command = Call("CLIENT UNPAUSE")});
  }

  void CheckFiles() {
    const std::pair<const char*, const char*> files[] = {
        {"rdb_last_bgsave_status", "save its RDB file"},
        {"aof_last_write_status", "write its append-only file"},
        {"aof_last_bgrewrite_status", "rewrite its append-only file"}};
    for (const auto& [field, what] : files) {
      if (Text(field) != "err") continue;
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
    const uint64_t limit = Number("maxmemory");
    const uint64_t used = Number("used_memory") - Number("mem_not_counted_for_evict");
    const bool evicts = Text("maxmemory_policy") != "noeviction";
    const bool full = used > limit && (!evicts || Number("current_eviction_exceeded_time") >= 1000);
    const bool nearly_full = !evicts && used >= limit / 100 * kNearlyFullPercent;
    if (limit == 0 || Text("role") != "master" || (!full && !nearly_full)) return;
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

  void CheckReplication(uint64_t min_replicas) {
    const std::string primary = StrCat(Text("master_host"), ":", Text("master_port"));
    if (Text("master_sync_in_progress") == "1") {
      findings_.push_back({.state = State::kReplicaSyncing,
                           .cause = StrCat(address_, " is taking a copy from ", primary)});
    } else if (Text("master_link_status") == "down") {
      findings_.push_back(
          {.severity = Severity::kWarning,
           .state = State::kReplicaLinkDown,
           .cause = StrCat(address_, " has no link to its primary ", primary),
           .consequence = "Its copy gets older.",
           .advice = "Check masterauth, TLS and the network. The log shows the attempts",
           .command = Logs()});
    }
    const bool too_few =
        !Text("min_slaves_good_slaves").empty() && Number("min_slaves_good_slaves") < min_replicas;
    if (!too_few || Text("role") != "master") return;
    findings_.push_back(
        {.severity = Severity::kError,
         .state = State::kTooFewCopies,
         .cause =
             StrCat(address_, " has fewer up-to-date replicas than min-replicas-to-write requires"),
         .consequence = "Writes to it fail with NOREPLICAS.",
         .advice = "Start or add a replica. To accept writes with fewer copies until then",
         .command =
             Call(StrCat("CONFIG SET min-replicas-to-write ", Number("min_slaves_good_slaves")))});
  }

  void CheckPace() {
    if (Number("full_syncs_in_a_row") >= kFullSyncsInARowMax) {
      findings_.push_back(check::FullSyncsRepeat(address_, Logs()));
    }
    if (Number("replicas_lag_seconds") >= kReplicaLagSecondsMax) {
      findings_.push_back(check::ReplicaLagging(address_, Call("INFO replication")));
    }
  }

  void CheckCertificate() {
    constexpr uint64_t kDaySeconds = 24 * 60 * 60;
    if (Text("tls_server_cert_serial").empty() || Text("tls_server_cert_serial") == "none") return;
    const uint64_t seconds = Number("tls_server_cert_expires_in_seconds");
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
    const uint64_t age = Number("backup_restorable_age_seconds");
    if (Text("backup_error").empty() && Text("backup_warning").empty() &&
        age <= kBackupAgeSecondsMax)
      return;
    findings_.push_back(check::BackupBehind(address_, age, Call("INFO persistence")));
  }

  const std::string& address_;
  const InfoFields& fields_;
  std::vector<Finding> findings_;
};

}  // namespace

std::vector<Finding> CheckStandalone(const std::string& address, const InfoFields& info,
                                     uint64_t min_replicas) {
  return StandaloneCheck(address, info).Run(min_replicas);
}

}  // namespace slotmesh::admin
