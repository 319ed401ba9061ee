// Makes payloads that the cluster can read out of the values of a newer server.
//
// Pure, apart from the calls of `ask`. A value is read in pages, so a write in between may tear it.
// The source then reports the key as changed, and the import copies it again.
#ifndef SLOTMESH_ADMIN_IMPORT_PLAIN_COPY_H_
#define SLOTMESH_ADMIN_IMPORT_PLAIN_COPY_H_

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "node/resp/reply_reader.h"

namespace slotmesh::admin {

// Sends one command to the source. An error reply becomes a RefusalOf() it.
using AskSource = absl::FunctionRef<absl::StatusOr<node::ReplyValue>(std::vector<std::string>)>;

// The number of elements that one command asks for.
inline constexpr int kElementsPerPage = 1000;

// Reads a string, list, set, sorted set, hash or stream with ordinary commands, and returns a
// payload for RESTORE. It is empty if the key does not exist. UNIMPLEMENTED names any other type.
absl::StatusOr<std::string> ReadAsPayload(const std::string& key, AskSource ask);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_PLAIN_COPY_H_
