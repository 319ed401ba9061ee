// Commands of the group generic: what can be done to a key whatever its value, and DBSIZE.
//
// The rows' family state may be null.
#ifndef SLOTMESH_NODE_COMMANDS_GENERIC_GENERIC_H_
#define SLOTMESH_NODE_COMMANDS_GENERIC_GENERIC_H_

#include <functional>
#include <optional>

#include "absl/types/span.h"
#include "node/registry/command_spec.h"
#include "slots/base/log.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

struct GenericFamily {
  // Of RESTORE.
  Log* log = nullptr;          // Hears of payloads that are malformed within.
  bool skip_checksum = false;  // DEBUG SET-SKIP-CHECKSUM-VALIDATION. For tests.
  // Slots that other shards own, of which this node has keys all the same: commands over a whole
  // database do not list them. Null outside cluster mode.
  std::function<std::optional<slots::SlotSet>()> leftover;
};

absl::Span<const CommandSpec> GenericCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_GENERIC_GENERIC_H_
