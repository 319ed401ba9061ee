#include "admin/cli/view/standalone.h"

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "admin/cli/view/standalone_status.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kLogPollEvery = absl::Milliseconds(200);

// Turns an error reply into a status.
absl::StatusOr<node::ReplyValue> AskStandalone(const HostPort& node, RespClient& client,
                                               const std::vector<std::string>& words) {
  absl::StatusOr<node::ReplyValue> reply = client.Ask(words);
  if (!reply.ok()) return About(node, reply.status());
  return reply->is_error() ? FromError(node, reply->text) : reply;
}

absl::StatusOr<RespClient> OpenStandalone(const HostPort& node, const ConnectOptions& options) {
  const absl::StatusOr<OpenConnection> open = ClientPorts(options);
  return open.ok() ? (*open)(node) : open.status();
}

}  // namespace

absl::StatusOr<wire::ClusterStatus> SurveyStandalone(const HostPort& node,
                                                     const ConnectOptions& options) {
  ASSIGN_OR_RETURN(RespClient client, OpenStandalone(node, options));
  ASSIGN_OR_RETURN(const auto info, AskStandalone(node, client, {"INFO", "ALL"}));
  // A monitoring user may lack CONFIG. The directive then counts as not set.
  const auto setting = AskStandalone(node, client, {"CONFIG", "GET", "min-replicas-to-write"});
  uint64_t min_replicas = 0;
  const bool known = setting.ok() && setting->elements.size() == 2 &&
                     absl::SimpleAtoi(setting->elements[1].text, &min_replicas);
  return StandaloneStatus(node, ValidText(info.text), known ? min_replicas : 0);
}

absl::Status ReadStandaloneLog(const HostPort& node, const wire::LogsRequest& request,
                               const ConnectOptions& options, const CliEnvironment& environment,
                               absl::FunctionRef<bool(const wire::LogLine&)> on_line) {
  ASSIGN_OR_RETURN(RespClient client, OpenStandalone(node, options));
  int64_t after = 0;
  for (int64_t count = request.lines();; count = INT64_MAX) {
    ASSIGN_OR_RETURN(const auto reply,
                     AskStandalone(node, client, {"SERVERLOG", StrCat(count), StrCat(after)}));
    for (const node::ReplyValue& entry : reply.elements) {
      if (entry.elements.size() < 4) continue;
      after = entry.elements[0].integer;
      wire::LogLine line;
      line.set_unix_ms(entry.elements[1].integer);
      line.set_level(PrintableText(entry.elements[2].text));
      line.set_text(ValidText(entry.elements[3].text));
      if (!on_line(line)) return absl::OkStatus();
    }
    if (!request.follow()) return absl::OkStatus();
    environment.sleep(kLogPollEvery);
  }
}

}  // namespace slotmesh::admin
