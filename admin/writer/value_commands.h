// Turns a value into the ordinary commands that build it in an absent key, such as RPUSH and HSET.
//
// Pure. A command has little more than one element, or than 64 KiB.
#ifndef SLOTMESH_ADMIN_WRITER_VALUE_COMMANDS_H_
#define SLOTMESH_ADMIN_WRITER_VALUE_COMMANDS_H_

#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "admin/writer/encoded_value.h"
#include "node/resp/args.h"

namespace slotmesh::admin {

using CommandSink = absl::FunctionRef<absl::Status(node::Args)>;

// False for modules' values, vector sets, and keys with metadata.
bool HasValueCommands(const EncodedValue& value);

// Returns the first error of `sink` or of the value. FAILED_PRECONDITION before the first command
// for a stream with idempotent producers or released entries. REQUIRES: HasValueCommands(value).
absl::Status EmitValueCommands(const EncodedValue& value, std::string_view key, CommandSink sink);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_VALUE_COMMANDS_H_
