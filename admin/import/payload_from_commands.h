// A newer server may dump a value in an encoding that the destination cannot load. This file reads
// such a value with ordinary commands, and builds a payload of a known form. RESTORE then still
// replaces the key in one step.
//
// Pure, apart from the calls of `call`. A value is read in pages, so a write in between may tear
// it. The source then reports the key as changed, and the import copies it again.
#ifndef SLOTMESH_ADMIN_IMPORT_PAYLOAD_FROM_COMMANDS_H_
#define SLOTMESH_ADMIN_IMPORT_PAYLOAD_FROM_COMMANDS_H_

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "node/resp/reply_reader.h"

namespace slotmesh::admin {

// Sends one command to the source. An error reply becomes a RefusalOf() it.
using CallSource = absl::FunctionRef<absl::StatusOr<node::ReplyValue>(std::vector<std::string>)>;

// Reads a string, list, set, sorted set, hash or stream with ordinary commands, and returns a
// payload for RESTORE. It is empty if the key does not exist. UNIMPLEMENTED names any other type.
absl::StatusOr<std::string> ReadAsPayload(const std::string& key, CallSource call);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_PAYLOAD_FROM_COMMANDS_H_
