// The RPCs that change nothing.

#include <algorithm>

#include "admin/diagnosis/check.h"
#include "admin/rpc/admin.pb.h"
#include "admin/rpc/wire.h"
#include "admin/rpc/wire_config.h"
#include "admin/service/method.h"

namespace slotmesh::admin {
namespace {

absl::Status OnStatus(RunningCall& call, const wire::StatusRequest&, wire::ClusterStatus* reply) {
  ASSIGN_OR_RETURN(const ClusterView view, call.View());
  *reply = ToWire(view);
  reply->set_stopping(call.state.planned_stop.IsAnnounced(call.state.options.now()));
  return absl::OkStatus();
}

absl::Status OnWatch(RunningCall& call, const wire::WatchRequest& request) {
  const absl::Duration every = std::max(kWatchEveryMin, absl::Milliseconds(request.interval_ms()));
  for (;;) {
    wire::ClusterStatus status;
    RETURN_IF_ERROR(OnStatus(call, {}, &status));
    if (!call.Send(&status) || !call.Sleep(every)) return absl::OkStatus();
  }
}

absl::Status OnCheck(RunningCall& call, const wire::CheckRequest&, wire::CheckReply* reply) {
  ASSIGN_OR_RETURN(const ClusterView view, call.View());
  *reply = ToWire(view, Check(view));
  return absl::OkStatus();
}

template <typename Value, typename Reply>
absl::Status ReplyWith(const absl::StatusOr<Value>& value, Reply* reply) {
  if (value.ok()) *reply = ToWire(*value);
  return value.status();
}

absl::Status OnSettings(RunningCall& call, const wire::SettingsRequest&,
                        wire::SettingsReply* reply) {
  UrgentControl* const urgent = call.state.options.urgent;
  if (urgent == nullptr) return absl::UnimplementedError("the node has no settings");
  RETURN_IF_ERROR(ReplyWith(urgent->Settings(), reply));
  for (auto& user : *reply->mutable_users()) {
    if (!call.caller.is_administrator) user.clear_passwords();
  }
  return absl::OkStatus();
}

absl::Status OnStanding(RunningCall& call, const wire::StandingRequest&,
                        wire::StandingReply* reply) {
  ASSIGN_OR_RETURN(const ClusterView view, call.control().View());
  *reply = ToWire(StandingOf(view));
  return absl::OkStatus();
}

absl::Status OnHoldings(RunningCall& call, const wire::HoldingsRequest&,
                        wire::HoldingsReply* reply) {
  ASSIGN_OR_RETURN(const Holdings holdings, call.control().HoldingsOf(slots::NodeId()));
  reply->set_keys(holdings.keys);
  reply->set_lost_on_restart(holdings.lost_on_restart);
  reply->set_unowned_slots(holdings.unowned_slots.ToString());
  reply->set_backup_pending(holdings.backup_pending);
  reply->set_stranded_slots(holdings.stranded_slots.ToString());
  if (holdings.copy.has_value()) {
    wire::HoldingsReply::Copy* const copy = reply->mutable_copy();
    copy->set_shard(holdings.copy->shard.ToHex());
    copy->set_state(static_cast<uint32_t>(holdings.copy->state));
    copy->set_offset(holdings.copy->offset);
    copy->set_has_all_writes(holdings.copy->has_all_writes);
  }
  return absl::OkStatus();
}

// It does not wait for the engine, which may be busy with that very change.
absl::Status OnRunningChange(RunningCall& call, const wire::RunningChangeRequest&,
                             wire::RunningChangeReply* reply) {
  const RunningChange change = call.state.layout->own();
  reply->set_description(change.description);
  reply->set_has_begun(change.has_begun);
  return absl::OkStatus();
}

absl::Status OnMoveTotals(RunningCall& call, const wire::MoveTotalsRequest& request,
                          wire::MoveTotalsReply* reply) {
  ASSIGN_OR_RETURN(const MoveTotals totals, call.control().TotalsOf(request.id(), slots::NodeId()));
  reply->set_keys(totals.keys);
  reply->set_bytes(totals.bytes);
  return absl::OkStatus();
}

absl::Status OnSizes(RunningCall& call, const wire::SizesRequest&, wire::SizesReply* reply) {
  return ReplyWith(call.control().SizesOf(slots::NodeId()), reply);
}

absl::Status OnLibraries(RunningCall& call, const wire::LibrariesRequest&,
                         wire::LibrariesReply* reply) {
  return ReplyWith(call.control().Libraries(), reply);
}

absl::Status OnModules(RunningCall& call, const wire::ModulesRequest&, wire::ModulesReply* reply) {
  return ReplyWith(call.control().Modules(), reply);
}

absl::Status OnConfig(RunningCall& call, const wire::ConfigRequest& request,
                      wire::ConfigReply* reply) {
  ASSIGN_OR_RETURN(ConfigControl* const config, call.config());
  RETURN_IF_ERROR(ReplyWith(config->Report(request.with_users()), reply));
  for (auto& setting : *reply->mutable_settings()) {
    if (!call.caller.is_administrator && setting.digest() != 0) setting.set_digest(1);
  }
  return absl::OkStatus();
}

std::string RightsForConfig(const std::string& bytes) {
  wire::ConfigRequest request;
  return request.ParseFromString(bytes) && !request.with_users() ? "" : "acl|users";
}

absl::Status OnLogs(RunningCall& call, const wire::LogsRequest& request) {
  size_t limit = std::clamp<size_t>(request.lines(), 1, kLogLinesMax);
  for (uint64_t after = 0;; limit = kLogLinesMax) {
    for (const LogEntry& entry : call.control().Logs(after, limit)) {
      after = entry.number;
      wire::LogLine line;
      line.set_unix_ms(absl::ToUnixMillis(entry.time));
      line.set_level(entry.level);
      line.set_text(entry.text);
      if (!call.Send(&line)) return absl::OkStatus();
    }
    if (!request.follow() || !call.Sleep(kWatchEveryMin)) return absl::OkStatus();
  }
}

constexpr char kViewRights[] = "info cluster|nodes";

constexpr AdminMethod kReadingMethods[] = {
    {"Status", kViewRights, Typed<OnStatus>},
    {"Watch", kViewRights, Typed<OnWatch>},
    {"Check", kViewRights, Typed<OnCheck>},
    {"Standing", kViewRights, Typed<OnStanding>},
    {"Holdings", kViewRights, Typed<OnHoldings>},
    {"RunningChange", kAdministratorRights, Typed<OnRunningChange>},
    {"MoveTotals", kViewRights, Typed<OnMoveTotals>},
    {"Sizes", kViewRights, Typed<OnSizes>},
    {"Settings", "config|get acl|users", Typed<OnSettings>},
    {"Config", "config|get", Typed<OnConfig>, {}, RightsForConfig},
    {"Libraries", "function|list", Typed<OnLibraries>},
    {"Modules", "module|list", Typed<OnModules>},
    {"Logs", "serverlog", Typed<OnLogs>},
};

}  // namespace

absl::Span<const AdminMethod> ReadingMethods() { return kReadingMethods; }

}  // namespace slotmesh::admin
