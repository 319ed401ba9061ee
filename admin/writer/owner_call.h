// Pipelined requests to the owner of one key, which are produced while they are sent. Plain values.
#ifndef SLOTMESH_ADMIN_WRITER_OWNER_CALL_H_
#define SLOTMESH_ADMIN_WRITER_OWNER_CALL_H_

#include <cstddef>
#include <cstdint>
#include <functional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/writer/encoded_value.h"
#include "node/resp/reply_reader.h"

namespace slotmesh::admin {

struct OwnerCall {
  std::function<absl::Status(ByteSink)> write;  // Runs once for each attempt.
  size_t requests = 1;
  uint64_t loaded_bytes = 0;  // The owner gets more time to load a payload of this size.
  bool changes = true;        // A replica must confirm the call.
  // Set when an attempt ends without a confirmed reply.
  bool may_have_run = false;
};

// Repeats the call until an owner gives a lasting answer, so the call may run more than once.
// Returns the first error reply, or else the last reply.
using CallOwner = std::function<absl::StatusOr<node::ReplyValue>(OwnerCall&)>;

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_OWNER_CALL_H_
