// Reads a stream with ordinary commands: its entries, counters, groups, consumers and pending
// entries. No command shows the ids that idempotent producers have used, so those are left out.
//
// Pure, apart from the calls of `ask`. See plain_copy.h.
#ifndef SLOTMESH_ADMIN_IMPORT_STREAM_COPY_H_
#define SLOTMESH_ADMIN_IMPORT_STREAM_COPY_H_

#include <string>

#include "absl/status/status.h"
#include "admin/import/plain_copy.h"
#include "node/codec/rdb_writer.h"

namespace slotmesh::admin {

// Writes the type and the body of a payload.
absl::Status CopyStream(const std::string& key, AskSource ask, node::RdbWriter& writer);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_STREAM_COPY_H_
