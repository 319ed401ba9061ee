// The guard for writes to keys that a request does not name, such as the target of a compaction
// rule. The dispatcher checks only named keys, so a handler asks here before it changes anything.
// Snapshots and atomic moves need no guard, because every look-up passes theirs.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_COMMON_LINKED_KEYS_H_
#define SLOTMESH_NODE_COMMANDS_COMMON_LINKED_KEYS_H_

#include <optional>
#include <string_view>

#include "node/engine/command_context.h"
#include "node/engine/refusal.h"
#include "node/engine/undo_log.h"

namespace slotmesh::node {

// The key `name` that the value of `own` links to (ExtensionType::LinkedKeys). Nothing if the link
// cannot count, because it leads to another slot or to `own` itself.
std::optional<HashedKey> LinkedKey(const Keyspace& keyspace, const Database& db,
                                   const HashedKey& own, std::string_view name);
inline std::optional<HashedKey> LinkedKey(CommandContext& ctx, const HashedKey& own,
                                          std::string_view name) {
  return LinkedKey(ctx.keyspace(), ctx.db(), own, name);
}
// True if the key is absent here, but a key-by-key move may have it on another node.
bool MayBeElsewhere(const Engine& engine, const Database& db, const HashedKey& key);
inline constexpr std::string_view kLinkedKeyElsewhere =
    "TRYAGAIN The slot is moving, and a key that this request needs is not here";

// False if AdmitLinkedKey() accepts every key in the slot of `own`.
bool MayRefuseLinkedKeys(CommandContext& ctx, const HashedKey& own);
// Refuses with TRYAGAIN while the key is on its way to another node, or may already be there.
Verdict AdmitLinkedKey(CommandContext& ctx, const HashedKey& key);

// AdmitLinkedKey(), and then saves the key for a script's rollback.
Verdict PrepareLinkedWrite(CommandContext& ctx, const HashedKey& key, UndoLog::MakePart make_part);
Verdict PrepareLinkedWrite(CommandContext& ctx, const HashedKey& key);

// Makes the keys that are linked with `from` name `to` instead. Call right before the key is
// renamed. After a refusal, nothing has changed.
Verdict RenameLinks(CommandContext& ctx, const HashedKey& from, const HashedKey& to);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_COMMON_LINKED_KEYS_H_
