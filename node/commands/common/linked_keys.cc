#include "node/commands/common/linked_keys.h"

#include <memory>
#include <string>
#include <vector>

#include "node/resp/errors.h"
#include "node/types/extension_type.h"

namespace slotmesh::node {
namespace {

Object* ExtensionValueToWrite(CommandContext& ctx, const HashedKey& key) {
  const EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  return ref && ref->kind() == ValueKind::kExtension ? ref->object() : nullptr;
}

}  // namespace

std::optional<HashedKey> LinkedKey(const Keyspace& keyspace, const Database& db,
                                   const HashedKey& own, std::string_view name) {
  const HashedKey key = HashKey(keyspace, name);
  if (name == own.bytes || db.SlotOf(key) != db.SlotOf(own)) return std::nullopt;
  return key;
}

bool MayBeElsewhere(const Engine& engine, const Database& db, const HashedKey& key) {
  return engine.role->IsOpen(db.SlotOf(key)) && !db.ContainsRaw(key);
}

bool MayRefuseLinkedKeys(CommandContext& ctx, const HashedKey& own) {
  return ctx.engine().held_keys.any() || ctx.engine().role->IsOpen(ctx.db().SlotOf(own));
}

Verdict AdmitLinkedKey(CommandContext& ctx, const HashedKey& key) {
  // Only the node that first runs a request may refuse it.
  if (IsReplaying(ctx.engine())) return std::nullopt;
  if (ctx.engine().held_keys.Contains(key.bytes))
    return Refusal(RefusalCode::kKeyHeld, errors::kKeyHeld);
  if (MayBeElsewhere(ctx.engine(), ctx.db(), key))
    return Refusal(RefusalCode::kTryAgain, kLinkedKeyElsewhere);
  return std::nullopt;
}

Verdict PrepareLinkedWrite(CommandContext& ctx, const HashedKey& key, UndoLog::MakePart make_part) {
  if (Verdict refusal = AdmitLinkedKey(ctx, key)) return refusal;
  UndoLog* const undo = UndoLogOf(ctx.engine());
  return undo == nullptr ? std::nullopt : undo->SaveKey(ctx, key, make_part);
}

Verdict PrepareLinkedWrite(CommandContext& ctx, const HashedKey& key) {
  return PrepareLinkedWrite(ctx, key,
                            [](const Entry&, size_t) { return std::unique_ptr<SavedPart>(); });
}

Verdict RenameLinks(CommandContext& ctx, const HashedKey& from, const HashedKey& to) {
  const Object* const renamed = ExtensionValueToWrite(ctx, from);
  if (renamed == nullptr) return std::nullopt;
  const ExtensionType& type = ExtensionType::Of(*renamed);
  const std::vector<std::string> names = type.LinkedKeys(*renamed);
  for (const std::string& name : names) {
    const std::optional<HashedKey> key = LinkedKey(ctx, from, name);
    if (Verdict refusal = key ? PrepareLinkedWrite(ctx, *key) : std::nullopt) return refusal;
  }
  for (const std::string& name : names) {
    const std::optional<HashedKey> key = LinkedKey(ctx, from, name);
    // The value of `to` is about to be replaced.
    Object* partner = key && name != to.bytes ? ExtensionValueToWrite(ctx, *key) : nullptr;
    if (partner != nullptr && partner->type() != &type) partner = nullptr;
    // A module that hears of an expired partner may have replaced the value.
    Object* const object = ExtensionValueToWrite(ctx, from);
    if (object == nullptr || object->type() != &type) break;
    if (!type.Relink(*object, partner, {.from = from.bytes, .to = to.bytes, .linked = name}))
      continue;
    ctx.db().Remeasure(*key);
    ctx.db().SignalModified(*key);
  }
  return std::nullopt;
}

}  // namespace slotmesh::node
