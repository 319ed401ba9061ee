// The tool's side of the command SERVERBACKUP. Calls block.
#ifndef SLOTMESH_ADMIN_RESP_BACKUP_CALLS_H_
#define SLOTMESH_ADMIN_RESP_BACKUP_CALLS_H_

#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "admin/repository/records.h"
#include "admin/resp/locate.h"
#include "admin/resp/resp_client.h"

namespace slotmesh::admin {

// The status of a reply from `node`. UNIMPLEMENTED if its port lacks the command, and UNAVAILABLE
// if the node may accept it later.
absl::Status StatusOfReply(const HostPort& node, const absl::StatusOr<node::ReplyValue>& reply);

template <typename Record>
absl::StatusOr<Record> RecordOfReply(const HostPort& node,
                                     const absl::StatusOr<node::ReplyValue>& reply) {
  if (absl::Status status = StatusOfReply(node, reply); !status.ok()) return status;
  std::optional<Record> record = backup::FromJson<Record>(reply->text);
  if (record.has_value()) return *std::move(record);
  return About(node, absl::InternalError("its reply to SERVERBACKUP is malformed"));
}

template <typename Record>
absl::StatusOr<Record> AskForRecord(const HostPort& node, RespClient& client,
                                    const std::string& subcommand) {
  return RecordOfReply<Record>(node, client.Ask({"SERVERBACKUP", subcommand}));
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESP_BACKUP_CALLS_H_
