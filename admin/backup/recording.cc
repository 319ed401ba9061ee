#include "admin/backup/recording.h"

#include <filesystem>
#include <system_error>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/resp/fan_out.h"
#include "admin/rpc/config_edits.h"
#include "admin/store/object_store.h"
#include "admin/view/info_fields.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {

absl::StatusOr<std::vector<RecorderInfo>> Recording::Ask() {
  ASSIGN_OR_RETURN(const Layout layout, finder_.Ask());
  std::vector<RecorderInfo> recorders;
  for (const auto& [node, status, info] :
       AskServers(layout.PrimariesWithSlots(), open_, {"INFO", "persistence", "replication"})) {
    if (skips_silent_ && !status.ok() && !info.is_error()) continue;
    RETURN_IF_ERROR(status);
    InfoFields fields = ParseInfoFields(info.text);
    RecorderInfo& one = recorders.emplace_back(
        RecorderInfo{node, fields["backup_state"], fields["backup_target"], fields["backup_error"],
                     fields["backup_base_in_progress"] == "1"});
    if (!absl::SimpleAtoi(fields["backup_restorable_age_seconds"], &one.age_seconds))
      one.age_seconds = 0;
    one.standalone = !layout.clustered;
    one.is_replica = !layout.clustered && fields["role"] != "master";
    one.has_own_replicas = !layout.clustered && fields["connected_slaves"] != "0";
  }
  if (recorders.empty()) return absl::FailedPreconditionError("no shard has a slot");
  return recorders;
}

absl::Status Recording::Demand(const std::vector<RecorderInfo>& recorders,
                               const std::string& subcommand) const {
  const auto demand = [&](const RecorderInfo& one) {
    return AskServer(one.node, open_, {"SERVERBACKUP", subcommand}).status;
  };
  for (const absl::Status& status : FanOut(recorders, demand)) RETURN_IF_ERROR(status);
  return absl::OkStatus();
}

absl::StatusOr<Recording::Settings> Recording::AskSettings() const {
  const ServerReply pairs = AskServer(finder_.member(), open_, {"CONFIG", "GET", "backup-*"});
  RETURN_IF_ERROR(pairs.status);
  const std::map<std::string, std::string> values = ConfigPairs(pairs.reply);
  return Settings(values.begin(), values.end());
}

absl::StatusOr<std::string> Recording::ChangeServer(const Settings& settings) const {
  const HostPort& node = finder_.member();
  ASSIGN_OR_RETURN(RespClient client, open_(node));
  std::vector<std::string> words = {"CONFIG", "SET"};
  for (const auto& [name, value] : settings) {
    if (value.has_value()) words.insert(words.end(), {name, *value});
  }
  RETURN_IF_ERROR(StatusOfReply(node, client.Ask(words)));
  const absl::Status written = StatusOfReply(node, client.Ask({"CONFIG", "REWRITE"}));
  return written.ok()
             ? ""
             : absl::StrCat("the node forgets this change when it restarts. ", written.message());
}

absl::StatusOr<std::optional<wire::ChangeConfigRequest>> Recording::RequestFor(
    const Settings& settings) {
  ASSIGN_OR_RETURN(const Layout layout, finder_.Ask());
  if (!layout.clustered) return std::nullopt;
  wire::ChangeConfigRequest request;
  for (const auto& [name, value] : settings) {
    AddEdit(value.has_value() ? ConfigEdit::SET_SETTING : ConfigEdit::RESET_SETTING, name, &request)
        .set_value(value.value_or(""));
  }
  return request;
}

absl::StatusOr<std::string> Recording::Change(const Settings& settings) {
  ASSIGN_OR_RETURN(const auto request, RequestFor(settings));
  if (!request.has_value()) return ChangeServer(settings);
  ASSIGN_OR_RETURN(const Session session, connect_());
  ASSIGN_OR_RETURN(const auto reply, session.client->Call<wire::ChangeConfigReply>(*request));
  return absl::StrJoin(Shortfalls(reply), " ");
}

std::string PathForNodes(std::string path) {
  std::error_code ignored;
  if (!path.empty() && !backup::IsS3Target(path))
    path = std::filesystem::absolute(path, ignored).lexically_normal().string();
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return path;
}

void SetOption(const char* directive, const std::string& value, bool changes,
               Recording::Settings* settings) {
  if (!value.empty() || !changes)
    (*settings)[directive] = value.empty() ? std::nullopt : std::optional(value);
}

}  // namespace slotmesh::admin
