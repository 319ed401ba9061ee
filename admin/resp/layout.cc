#include "admin/resp/layout.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/types/span.h"
#include "admin/resp/cause.h"

namespace slotmesh::admin {
namespace {

// `member` is [host, port, ...]. No host, or none that is known: the one that was asked.
HostPort AddressIn(const node::ReplyValue& member, const HostPort& asked) {
  const std::string& host = member.elements[0].text;
  return {.host = !host.empty() && host != "?" ? host : asked.host,
          .port = static_cast<uint16_t>(member.elements[1].integer)};
}

// A range of CLUSTER SLOTS: first slot, last slot, the primary as [host, port, ...], replicas.
bool AddRange(const node::ReplyValue& range, const HostPort& asked, Routes* routes) {
  if (range.elements.size() < 3 || range.elements[2].elements.size() < 2) return false;
  const int64_t first = range.elements[0].integer;
  const int64_t last = range.elements[1].integer;
  if (first < 0 || first > last || last >= slots::kSlotCount) return false;
  const HostPort address = AddressIn(range.elements[2], asked);
  const auto found = std::find_if(
      routes->primaries.begin(), routes->primaries.end(),
      [&](const HostPort& one) { return one.host == address.host && one.port == address.port; });
  const auto index = static_cast<int>(found - routes->primaries.begin());
  if (found == routes->primaries.end()) {
    routes->primaries.push_back(address);
    for (const node::ReplyValue& replica : absl::MakeSpan(range.elements).subspan(3)) {
      if (replica.elements.size() >= 2) routes->replicas.push_back(AddressIn(replica, asked));
    }
  }
  std::fill(routes->owner.begin() + first, routes->owner.begin() + last + 1, index);
  return true;
}

// `error` is the reply to CLUSTER SLOTS. Hosted servers refuse that command in their own words.
bool IsStandalone(RespClient& client, const std::string& error) {
  if (absl::StrContains(error, "cluster support disabled")) return true;
  if (!error.starts_with("ERR ")) return false;
  const absl::StatusOr<node::ReplyValue> info = client.Ask({"INFO", "cluster"});
  return info.ok() && !info->is_error() && !absl::StrContains(info->text, "cluster_enabled:1");
}

}  // namespace

absl::StatusOr<Routes> ReadRoutes(RespClient& client, const HostPort& asked) {
  const absl::StatusOr<node::ReplyValue> ranges = client.Ask({"CLUSTER", "SLOTS"});
  if (!ranges.ok()) return ranges.status();
  Routes routes;
  if (ranges->is_error() && IsStandalone(client, ranges->text)) {
    routes.primaries = {asked};
    routes.owner.fill(0);
    return routes;
  }
  routes.clustered = true;
  routes.owner.fill(Routes::kNobody);
  for (const node::ReplyValue& range : ranges->elements) {
    if (!AddRange(range, asked, &routes)) {
      return absl::DataLossError(
          absl::StrCat(ToText(asked), " gives no slots that make sense: ", range.DebugString()));
    }
  }
  if (!routes.primaries.empty()) return routes;
  return absl::FailedPreconditionError(
      absl::StrCat(ToText(asked), ranges->is_error() ? absl::StrCat(" says: ", ranges->text)
                                                     : " knows nobody who has slots"));
}

std::optional<HostPort> ServerIn(const std::string& error, const HostPort& asked) {
  if (CauseOfReply(error) != Cause::kMoved && CauseOfReply(error) != Cause::kAsk)
    return std::nullopt;
  const size_t at = error.rfind(' ') + 1;
  const std::string host = absl::StartsWith(error.substr(at), ":") ? asked.host : "";
  const absl::StatusOr<HostPort> server = ParseHostPort(host + error.substr(at));
  return server.ok() ? std::optional(*server) : std::nullopt;
}

}  // namespace slotmesh::admin
