#include "node/app/standalone_source.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "admin/diagnosis/check_standalone.h"
#include "admin/diagnosis/finding_starts.h"
#include "node/engine/memory_limit.h"
#include "node/member/own_health.h"
#include "node/process/version.h"
#include "node/tls/certificates.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

admin::HealthReport StandaloneHealth(const MetricsSources& sources) {
  using admin::Symptom;
  const Engine& engine = sources.engine;
  const AofStatus aof = sources.persistence.StatusOfAof();
  const BackupStatus backup = sources.backups.Status();
  admin::HealthReport report{
      .version = std::string(kVersion),
      .keys = engine.keyspace.size(),
      .memory_bytes = engine.used_memory_bytes,
      .memory_limit_bytes = engine.config.maxmemory,
      .clients = sources.clients.size() - sources.replication.replicas().count(),
      .commands_per_second = static_cast<uint64_t>(engine.stats.command_rate.per_second())};
  if (backup.age_ms.has_value()) report.backup_age_seconds = *backup.age_ms / kMillisPerSecond;
  report.Set(Symptom::kLoading, engine.loading.active);
  report.Set(Symptom::kWritesPaused, ClientPauseOf(engine) != Pause::Kind::kNone);
  report.Set(Symptom::kSaveFailed, !sources.persistence.Status().last_background_ok);
  report.Set(Symptom::kAofWriteFailed, !aof.last_write_ok);
  report.Set(Symptom::kAofRewriteFailed, !aof.last_rewrite_ok);
  report.Set(Symptom::kBackupFailing, backup.failing());
  return report;
}

admin::StandaloneState GatherStandaloneState(const MetricsSources& sources) {
  const Engine& engine = sources.engine;
  const Config& config = engine.config;
  const Replicas& replicas = sources.replication.replicas();
  admin::StandaloneState state{
      .address = StrCat("127.0.0.1:", config.port != 0 ? config.port : config.tls_port),
      .report = StandaloneHealth(sources),
      .counted_bytes = engine.memory_limit->counted_bytes(),
      .evicts = config.maxmemory_policy != MaxmemoryPolicy::kNoEviction,
      .over_limit_ms =
          static_cast<uint64_t>(engine.memory_limit->exceeded_micros() / kMicrosPerMilli),
      .min_replicas = static_cast<uint64_t>(config.min_replicas_to_write),
      .full_syncs_in_a_row = replicas.trends().full_syncs_in_a_row(),
      .replicas_lag_seconds = static_cast<uint64_t>(replicas.lag_seconds())};
  if (const PrimaryLink* const link = sources.replication.link()) {
    state.link = {.address = StrCat(link->host(), ":", link->port()),
                  .up = link->connected(),
                  .syncing = link->takes_copy()};
  }
  if (config.min_replicas_max_lag > 0) state.good_replicas = engine.replication.good_replicas;
  if (const auto& certificate = engine.certificates->server) {
    state.certificate_seconds_left =
        std::max<int64_t>(0, certificate->expires_s - engine.now_ms / kMillisPerSecond);
  }
  return state;
}

}  // namespace

admin::StandaloneState StandaloneObserver::Gather() {
  admin::StandaloneState state = GatherStandaloneState(sources_);
  state.finding_starts = starts_;
  starts_ =
      admin::StartsOf(admin::CheckStandalone(state), absl::FromUnixMillis(sources_.engine.now_ms));
  state.finding_starts = starts_;
  return state;
}

void StandaloneObserver::Tick() {
  if (sources_.engine.turn_ns < diagnose_at_ns_) return;
  diagnose_at_ns_ = sources_.engine.turn_ns + kDiagnoseEveryNanos;
  Gather();
}

void StandaloneObserver::WriteInfo(InfoText& text) const {
  for (const auto& [finding, since] : starts_)
    text.Add(admin::InfoFieldOfStart(finding.first), absl::ToUnixMillis(since));
}

}  // namespace slotmesh::node
