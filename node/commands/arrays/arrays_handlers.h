// Handlers of the array commands, for arrays_table.cc (see Handler in command_spec.h), and what
// they share.
#ifndef SLOTMESH_NODE_COMMANDS_ARRAYS_ARRAYS_HANDLERS_H_
#define SLOTMESH_NODE_COMMANDS_ARRAYS_ARRAYS_HANDLERS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "node/engine/command_context.h"
#include "node/types/array.h"

namespace slotmesh::node {

// arrays_write.cc
void ArSet(CommandContext& ctx, Args args);
void ArMSet(CommandContext& ctx, Args args);
void ArDel(CommandContext& ctx, Args args);
void ArDelRange(CommandContext& ctx, Args args);
// arrays_insert.cc
void ArInsert(CommandContext& ctx, Args args);
void ArRing(CommandContext& ctx, Args args);
void ArSeek(CommandContext& ctx, Args args);
void ArNext(CommandContext& ctx, Args args);
void ArLastItems(CommandContext& ctx, Args args);
// arrays_read.cc
void ArGet(CommandContext& ctx, Args args);
void ArMGet(CommandContext& ctx, Args args);
void ArGetRange(CommandContext& ctx, Args args);
void ArScan(CommandContext& ctx, Args args);
void ArLen(CommandContext& ctx, Args args);
void ArCount(CommandContext& ctx, Args args);
void ArInfo(CommandContext& ctx, Args args);
// arrays_aggregate.cc
void ArOp(CommandContext& ctx, Args args);
// arrays_search.cc
void ArGrep(CommandContext& ctx, Args args);

// An index, or nothing with the error replied.
std::optional<uint64_t> ArrayIndexOrReply(CommandContext& ctx, std::string_view word,
                                          uint64_t max = Array::kIndexMax);
// A number of elements at most, which follows LIMIT.
std::optional<uint64_t> ArrayLimitOrReply(CommandContext& ctx, std::string_view word);
// Indices and lengths, which may be beyond what an integer of the protocol holds.
void ReplyUnsigned(Reply& reply, uint64_t value);
// The element, or nil; so for no array.
void ReplyElement(Reply& reply, const Array* array, uint64_t index);

// Has `change` change the key's array, or a new one, and tells of `event`. Nothing has happened if
// it returns false, with the error replied, or if the key has another value.
void ChangeArray(CommandContext& ctx, std::string_view event, size_t changes,
                 absl::FunctionRef<bool(Array&)> change);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_ARRAYS_ARRAYS_HANDLERS_H_
