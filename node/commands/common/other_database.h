// Helpers of the commands that change another database than the selected one.
//
// Whole databases move independently of each other. A command that changes two of them therefore
// journals separate effects, each of which reads and writes one database only. Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_COMMON_OTHER_DATABASE_H_
#define SLOTMESH_NODE_COMMANDS_COMMON_OTHER_DATABASE_H_

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <utility>

#include "node/engine/command_context.h"
#include "node/engine/named_database.h"
#include "node/resp/errors.h"

namespace slotmesh::node {

// As NamedDatabaseOrReply, but keys never pass between a whole database and an ordinary one. Only
// modules and journals can ask for that.
inline std::optional<int> OtherDatabaseOrReply(CommandContext& ctx, int64_t number) {
  const std::optional<int> index = NamedDatabaseOrReply(ctx, number);
  if (!index.has_value() || ctx.keyspace().IsWhole(*index) == ctx.db().whole()) return index;
  ctx.reply().Error(errors::kDbIndexOutOfRange);
  return std::nullopt;
}

// As CommandContext::Effect, for the database with the index `database`.
inline void EffectIn(CommandContext& ctx, int database, int slot,
                     std::initializer_list<std::string_view> words) {
  const int selected = std::exchange(ctx.client().database, database);
  ctx.Effect(Args(words.begin(), words.size()), slot);
  ctx.client().database = selected;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_COMMON_OTHER_DATABASE_H_
