#include "admin/resp/backup_calls.h"

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "admin/resp/cause.h"

namespace slotmesh::admin {

absl::Status StatusOfReply(const HostPort& node, const absl::StatusOr<node::ReplyValue>& reply) {
  if (!reply.ok()) return About(node, reply.status());
  if (!reply->is_error()) return absl::OkStatus();
  const std::string& error = reply->text;
  if (CauseOfReply(error) == Cause::kUnknownCommand) {
    const std::vector<std::string> quoted = absl::StrSplit(error, absl::ByAnyChar("'`"));
    if (quoted.size() > 1 && !absl::EqualsIgnoreCase(quoted[1], "serverbackup")) {
      return absl::UnimplementedError(ToText(node) + " lacks the command " + quoted[1] +
                                      ", which rename-command may have hidden");
    }
    return absl::UnimplementedError(ToText(node) +
                                    " has no backups. It runs an older release, is no slotmesh "
                                    "node, or has renamed SERVERBACKUP");
  }
  if (IsTransientError(error)) return About(node, TransientRefusalOf(error));
  return FromError(node, error);
}

}  // namespace slotmesh::admin
