#include "admin/resp/fan_out.h"

#include "admin/resp/backup_calls.h"

namespace slotmesh::admin {

ServerReply AskServer(const HostPort& server, const OpenConnection& open,
                      const std::vector<std::string>& words) {
  absl::StatusOr<RespClient> client = open(server);
  if (!client.ok()) return {server, client.status()};
  const absl::StatusOr<node::ReplyValue> reply = client->Ask(words);
  return {server, StatusOfReply(server, reply), reply.value_or(node::ReplyValue())};
}

std::vector<ServerReply> AskServers(const std::vector<HostPort>& servers,
                                    const OpenConnection& open,
                                    const std::vector<std::string>& words) {
  return FanOut(servers, [&](const HostPort& server) { return AskServer(server, open, words); });
}

}  // namespace slotmesh::admin
