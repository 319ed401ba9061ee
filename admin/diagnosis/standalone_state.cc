#include "admin/diagnosis/standalone_state.h"

#include "admin/diagnosis/finding_starts.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

StandaloneState StandaloneStateOf(const std::string& address, const InfoFields& info,
                                  uint64_t min_replicas) {
  const auto text = [&](const char* name) { return InfoField(info, name); };
  const auto number = [&](const char* name) { return InfoNumber(info, name); };
  const auto if_present = [&](const char* name) {
    return info.contains(name) ? std::optional(number(name)) : std::nullopt;
  };
  StandaloneState state{
      .address = address,
      .report = {.version = text("slotmesh_version"),
                 .keys = InfoKeys(info),
                 .memory_bytes = number("used_memory"),
                 .memory_limit_bytes = number("maxmemory"),
                 .clients = number("connected_clients"),
                 .commands_per_second = number("instantaneous_ops_per_sec"),
                 .backup_age_seconds = if_present("backup_restorable_age_seconds")},
      .counted_bytes = number("used_memory") - number("mem_not_counted_for_evict"),
      .evicts = text("maxmemory_policy") != "noeviction",
      .over_limit_ms = number("current_eviction_exceeded_time"),
      .min_replicas = min_replicas,
      .good_replicas = if_present("min_slaves_good_slaves"),
      .full_syncs_in_a_row = number("full_syncs_in_a_row"),
      .replicas_lag_seconds = number("replicas_lag_seconds")};
  HealthReport& report = state.report;
  report.Set(Symptom::kLoading, text("loading") == "1");
  report.Set(Symptom::kWritesPaused, text("paused_reason") == "client_pause");
  report.Set(Symptom::kSaveFailed, text("rdb_last_bgsave_status") == "err");
  report.Set(Symptom::kAofWriteFailed, text("aof_last_write_status") == "err");
  report.Set(Symptom::kAofRewriteFailed, text("aof_last_bgrewrite_status") == "err");
  report.Set(Symptom::kBackupFailing,
             !text("backup_error").empty() || !text("backup_warning").empty());
  if (info.contains("master_link_status")) {
    state.link = {.address = StrCat(text("master_host"), ":", text("master_port")),
                  .up = text("master_link_status") == "up",
                  .syncing = text("master_sync_in_progress") == "1"};
  }
  if (text("tls_server_cert_serial") != "none")
    state.certificate_seconds_left = if_present("tls_server_cert_expires_in_seconds");
  for (int i = 0; i <= static_cast<int>(ClusterCondition::kLast); ++i) {
    const std::string name(NameOf(static_cast<ClusterCondition>(i)));
    if (const auto unix_ms = if_present(InfoFieldOfStart(name).c_str()))
      state.finding_starts[{name, slots::NodeId()}] =
          absl::FromUnixMillis(static_cast<int64_t>(*unix_ms));
  }
  return state;
}

}  // namespace slotmesh::admin
