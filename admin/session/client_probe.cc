#include "admin/session/client_probe.h"

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/resp/cause.h"
#include "admin/session/advice.h"
#include "slots/slot_tag.h"

namespace slotmesh::admin {
namespace {

using ProbeKind = ProbeResult::Kind;

ProbeKind KindOfFailure(const absl::Status& status) {
  if (CauseOf(status) == Cause::kNeverConnected) return ProbeKind::kUnreachable;
  if (absl::IsUnauthenticated(status)) return ProbeKind::kLocked;
  const bool silent = IsUnreachable(status) && !IsTlsFailure(CauseOf(status));
  return silent ? ProbeKind::kSilent : ProbeKind::kRefused;
}

ProbeKind KindOfReply(const node::ReplyValue& reply) {
  if (!reply.is_error()) return ProbeKind::kServed;
  const Cause cause = CauseOf(reply);
  if (cause == Cause::kNoAuth) return ProbeKind::kLocked;
  // The user may not send this command, or rename-command hides it.
  if (cause == Cause::kNoPermission || cause == Cause::kUnknownCommand ||
      cause == Cause::kUnknownSubcommand) {
    return ProbeKind::kNotTried;
  }
  // Clients follow ASK during a key-by-key move.
  const bool normal = cause == Cause::kAsk || cause == Cause::kWrongType;
  return normal ? ProbeKind::kServed : ProbeKind::kRefused;
}

// Records the outcome of the request in *result. Returns the reply's text.
std::string TryRequest(RespClient& client, const char* what, const std::vector<std::string>& words,
                       ProbeResult* result) {
  const absl::StatusOr<node::ReplyValue> reply = client.Ask(words);
  result->request = what;
  result->kind = reply.ok() ? KindOfReply(*reply) : KindOfFailure(reply.status());
  std::string text = reply.ok() ? reply->text : std::string(reply.status().message());
  result->error = result->kind == ProbeKind::kServed ? "" : text;
  return text;
}

}  // namespace

std::string ProbeKey(slots::Slot slot) {
  return absl::StrCat("slotmesh-check:{", slots::SlotTag(slot), "}");
}

ProbeResult ProbeClientPort(absl::StatusOr<RespClient> client, const ProbeTarget& target) {
  if (!client.ok()) {
    return {.kind = KindOfFailure(client.status()),
            .request = "a connection",
            .error = std::string(client.status().message())};
  }
  ProbeResult result;
  const std::string id = TryRequest(*client, "a request", {"CLUSTER", "MYID"}, &result);
  if (result.kind == ProbeKind::kServed) result.id = id;
  if (CauseOfReply(result.error) == Cause::kNoCluster) result.id = "";
  const bool may_continue =
      result.kind == ProbeKind::kServed || result.kind == ProbeKind::kNotTried;
  if (!may_continue || !target.slot.has_value()) return result;
  const std::string key = ProbeKey(*target.slot);
  if (target.primary) {
    TryRequest(*client, "a write", {"SETRANGE", key, "0", ""}, &result);
    if (result.kind != ProbeKind::kNotTried) return result;
  } else {
    TryRequest(*client, "a request", {"READONLY"}, &result);
    if (result.kind != ProbeKind::kServed) return result;
  }
  TryRequest(*client, "a read", {"EXISTS", key}, &result);
  return result;
}

}  // namespace slotmesh::admin
