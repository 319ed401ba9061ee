// The words of users that an event may hold. The console shows events without a login, so they
// hold only names, and short values that are no secret. Pure functions.
#ifndef SLOTMESH_NODE_MEMBER_EVENTS_EVENT_TEXT_H_
#define SLOTMESH_NODE_MEMBER_EVENTS_EVENT_TEXT_H_

#include <optional>
#include <string>
#include <string_view>

#include "admin/load/events.h"
#include "node/resp/args.h"

namespace slotmesh::node {

// The subject of the steps of a rotation.
inline constexpr char kSecretSubject[] = "cluster-secret";

// The beginning of `text` as one printable line, which fits into a text of the encoding.
std::string EventText(std::string_view text);
admin::Actor EventActor(const admin::Actor& actor);
bool MayShowSetting(std::string_view name, std::string_view value);

struct AuditedRequest {
  std::string command;  // Such as "CONFIG SET".
  std::string text;     // The command with the arguments that may be shown.
  admin::Actor actor = {};
  bool stops_node = false;
};

// `full_name` is that of the command's row, such as "config|set". Absent if this form of the
// command changes nothing. REQUIRES: the command has accepted `args`.
std::optional<AuditedRequest> DescribeAuditedCommand(std::string_view full_name, Args args,
                                                     int database);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_EVENTS_EVENT_TEXT_H_
