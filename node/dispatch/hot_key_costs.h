// What a request has cost its keys, for HOTKEYS.
#ifndef SLOTMESH_NODE_DISPATCH_HOT_KEY_COSTS_H_
#define SLOTMESH_NODE_DISPATCH_HOT_KEY_COSTS_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "node/engine/command_context.h"

namespace slotmesh::node {

// A command has run for `ticks` and replied so many bytes. Ends the search when its time is over.
// REQUIRES: engine().hot_keys is not null.
void AddHotKeyCosts(CommandContext& ctx, Args args, uint64_t ticks, uint64_t reply_bytes);

// The keys of a request, as views into `args`. Shard channels are none.
std::vector<std::string_view> KeyNamesOf(const Command& command, Args args);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DISPATCH_HOT_KEY_COSTS_H_
