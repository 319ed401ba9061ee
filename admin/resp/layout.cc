#include "admin/resp/layout.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/types/span.h"
#include "admin/resp/backup_calls.h"
#include "admin/resp/cause.h"
#include "admin/resp/cluster_nodes.h"
#include "admin/view/info_fields.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// `member` is [host, port, ...]. No host, or none that is known: the one that was asked.
HostPort AddressIn(const node::ReplyValue& member, const HostPort& asked) {
  const std::string& host = member.elements[0].text;
  return {.host = !host.empty() && host != "?" ? host : asked.host,
          .port = static_cast<uint16_t>(member.elements[1].integer)};
}

// A range of CLUSTER SLOTS: first slot, last slot, the primary as [host, port, ...], replicas.
bool AddRange(const node::ReplyValue& range, const HostPort& asked, Layout* layout) {
  if (range.elements.size() < 3 || range.elements[2].elements.size() < 2) return false;
  const int64_t first = range.elements[0].integer;
  const int64_t last = range.elements[1].integer;
  if (first < 0 || first > last || last >= slots::kSlotCount) return false;
  const HostPort address = AddressIn(range.elements[2], asked);
  auto shard = std::ranges::find(layout->shards, address, &backup::ShardLayout::primary);
  if (shard == layout->shards.end()) {
    shard = layout->shards.insert(shard, backup::ShardLayout{.primary = address});
    for (const node::ReplyValue& replica : absl::MakeSpan(range.elements).subspan(3)) {
      if (replica.elements.size() >= 2) shard->replicas.push_back(AddressIn(replica, asked));
    }
  }
  shard->slots |=
      slots::SlotSet::Of(static_cast<slots::Slot>(first), static_cast<slots::Slot>(last));
  return true;
}

// `error` is the reply to CLUSTER SLOTS. Hosted servers refuse that command in their own words.
bool IsStandalone(RespClient& client, const std::string& error) {
  if (CauseOfReply(error) == Cause::kNoCluster) return true;
  if (!error.starts_with("ERR ")) return false;
  const absl::StatusOr<node::ReplyValue> info = client.Ask({"INFO", "cluster"});
  return info.ok() && !info->is_error() &&
         InfoNumber(ParseInfoFields(info->text), "cluster_enabled") == 0;
}

absl::StatusOr<Layout> ReadClientLayout(const HostPort& asked, RespClient& client) {
  const absl::StatusOr<node::ReplyValue> ranges = client.Ask({"CLUSTER", "SLOTS"});
  if (!ranges.ok()) return About(asked, ranges.status());
  if (ranges->is_error()) {
    if (IsStandalone(client, ranges->text)) return LayoutOfOneServer(asked);
    return RefusalOf(ranges->text, ToText(asked) + " says: ");
  }
  Layout layout{{.clustered = true}};
  for (const node::ReplyValue& range : ranges->elements) {
    if (!AddRange(range, asked, &layout)) {
      return absl::DataLossError(
          absl::StrCat(ToText(asked), " gives no slots that make sense: ", range.DebugString()));
    }
  }
  if (!layout.shards.empty()) return layout;
  return absl::FailedPreconditionError(ToText(asked) + " knows nobody who has slots");
}

absl::StatusOr<Layout> ReadBackupLayout(const HostPort& asked, RespClient& client) {
  ASSIGN_OR_RETURN(backup::Layout layout, AskForRecord<backup::Layout>(asked, client, "LAYOUT"));
  const auto complete = [&asked](HostPort& address) {
    if (address.host.empty()) address.host = asked.host;
    if (address.port == 0) address.port = asked.port;
  };
  for (backup::ShardLayout& shard : layout.shards) {
    complete(shard.primary);
    std::ranges::for_each(shard.replicas, complete);
  }
  return Layout{std::move(layout)};
}

absl::StatusOr<Layout> ReadOperatorLayout(const HostPort& asked, RespClient& client) {
  const absl::StatusOr<node::ReplyValue> nodes = client.Ask({"CLUSTER", "NODES"});
  if (!nodes.ok()) return About(asked, nodes.status());
  if (nodes->is_error()) {
    // A single port gives this command the same reply as a standalone node.
    const bool single = CauseOf(*nodes) == Cause::kNoCluster && IsSinglePort(client);
    return single ? SinglePortError(asked, client) : FromError(asked, nodes->text);
  }
  Layout layout = ParseClusterNodes(nodes->text, asked.host);
  if (layout.self.bus_port != 0) return layout;
  return About(asked,
               absl::FailedPreconditionError("its CLUSTER NODES does not say where its bus is"));
}

}  // namespace

absl::StatusOr<Layout> ReadLayout(const HostPort& asked, RespClient& client, LayoutRights rights) {
  if (rights == LayoutRights::kApplication) return ReadClientLayout(asked, client);
  if (rights == LayoutRights::kBackup) return ReadBackupLayout(asked, client);
  return ReadOperatorLayout(asked, client);
}

Layout LayoutOfOneServer(const HostPort& server) {
  return {{.shards = {{.slots = slots::SlotSet::All(), .primary = server}}}};
}

std::vector<HostPort> Layout::PrimariesWithSlots() const {
  std::vector<HostPort> primaries;
  for (const backup::ShardLayout& shard : shards) {
    if (!shard.slots.empty()) primaries.push_back(shard.primary);
  }
  return primaries;
}

absl::StatusOr<Layout> LayoutFinder::Ask() {
  const auto remember = [this](const HostPort& server) {
    if (std::ranges::count(members_, server) == 0) members_.push_back(server);
  };
  absl::Status first;
  for (const HostPort& member : std::vector(members_)) {
    absl::StatusOr<RespClient> client = open_(member);
    absl::StatusOr<Layout> layout =
        client.ok() ? ReadLayout(member, *client, rights_) : client.status();
    first.Update(layout.status());
    if (!layout.ok()) continue;
    members_ = {member};
    remember(seed_);
    for (const auto& shard : layout->shards) remember(shard.primary);
    for (const auto& shard : layout->shards) std::ranges::for_each(shard.replicas, remember);
    return layout;
  }
  return first;
}

Routes::Routes(const Layout& layout) : clustered(layout.clustered) {
  owner.fill(kNobody);
  for (const backup::ShardLayout& shard : layout.shards) {
    for (const auto& range : shard.slots.HashSlots().Ranges())
      std::fill(owner.begin() + range.first, owner.begin() + range.last + 1, primaries.size());
    primaries.push_back(shard.primary);
    replicas.insert(replicas.end(), shard.replicas.begin(), shard.replicas.end());
  }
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
