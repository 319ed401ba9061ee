// Replies with a stored string. A large reply pins the string instead of copying it.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_STRINGS_STRING_REPLY_H_
#define SLOTMESH_NODE_COMMANDS_STRINGS_STRING_REPLY_H_

#include <memory>
#include <string_view>
#include <utility>

#include "node/keyspace/entry.h"
#include "node/resp/output_buffer.h"
#include "node/resp/reply.h"

namespace slotmesh::node {

// REQUIRES: `range` lies within entry.string_bytes().
inline void ReplyStringRange(Reply& reply, const Entry& entry, std::string_view range) {
  if (range.size() >= OutputBuffer::kAttachMin) [[unlikely]] {
    if (std::shared_ptr<const void> pin = entry.PinString(range.size()); pin != nullptr) {
      return reply.BulkShared(std::move(pin), range);
    }
  }
  reply.Bulk(range);
}

// REQUIRES: entry.is_string().
inline void ReplyString(Reply& reply, const Entry& entry) {
  IntText scratch;
  ReplyStringRange(reply, entry, entry.string_bytes(scratch));
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_STRINGS_STRING_REPLY_H_
