// Turns a stream into the commands that build it, with its groups and their pending entries.
//
// Pure. It holds the groups in memory. No command sets a consumer's idle time, so that restarts.
#ifndef SLOTMESH_ADMIN_WRITER_STREAM_COMMANDS_H_
#define SLOTMESH_ADMIN_WRITER_STREAM_COMMANDS_H_

#include <string_view>

#include "absl/status/status.h"
#include "admin/writer/encoded_value.h"
#include "admin/writer/value_commands.h"

namespace slotmesh::admin {

// FAILED_PRECONDITION before the first command if the stream has idempotent producers or released
// entries. Otherwise see EmitValueCommands.
absl::Status EmitStreamCommands(const EncodedValue& value, std::string_view key, CommandSink sink);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_STREAM_COMMANDS_H_
