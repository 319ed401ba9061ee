#include "admin/restore/backup_calls.h"

namespace slotmesh::admin {

absl::Status StatusOfReply(const HostPort& node, const absl::StatusOr<node::ReplyValue>& reply) {
  if (!reply.ok()) return About(node, reply.status());
  if (!reply->is_error()) return absl::OkStatus();
  const std::string& error = reply->text;
  if (error.starts_with("ERR unknown command")) {
    return absl::UnimplementedError(
        ToText(node) + " has no backups. It runs an older release, or is no slotmesh node");
  }
  if (IsTransientError(error)) return About(node, absl::UnavailableError(error));
  return FromError(node, error);
}

absl::StatusOr<backup::Layout> LayoutFinder::Ask() {
  absl::Status first;
  for (const HostPort& member : std::vector(members_)) {
    absl::StatusOr<RespClient> client = open_(member);
    absl::StatusOr<backup::Layout> layout =
        client.ok() ? AskForRecord<backup::Layout>(member, *client, "LAYOUT") : client.status();
    first.Update(layout.status());
    if (!layout.ok()) continue;
    members_ = {member};
    const auto complete = [&](backup::NodeAddress& address) {
      if (address.host.empty()) address.host = member.host;
      if (address.port != 0) members_.push_back(ToHostPort(address));
      if (address.port == 0) address.port = member.port;
    };
    for (backup::ShardLayout& shard : layout->shards) {
      complete(shard.primary);
      for (backup::NodeAddress& replica : shard.replicas) complete(replica);
    }
    return layout;
  }
  return first;
}

}  // namespace slotmesh::admin
