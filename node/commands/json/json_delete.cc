// JSON.DEL, JSON.FORGET and JSON.CLEAR.
#include <utility>

#include "node/commands/common/lookup.h"
#include "node/commands/json/json_handlers.h"
#include "node/commands/json/json_request.h"

namespace slotmesh::node::json {

// As in Redis, a document that loses its last child is deleted.
void Del(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  Document* document = nullptr;
  Targets targets;
  if (!FindDocumentToWrite(ctx, key, &document)) return;
  if (document != nullptr && !FindTargets(ctx, *document, PathOrRoot(args, 2), &targets)) return;
  targets.KeepOutermost();
  ctx.reply().Integer(targets.all().size());
  if (targets.all().empty()) return;
  const bool is_root = targets.all()[0].depth == 0;
  if (!is_root) std::move(targets).EraseFrom(document->root);
  if (is_root || document->root.view().size() == 0) ctx.db().Delete(key, ctx.now_ms());
  FinishChange(ctx, key, "json.del");
}

void Clear(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  Document* document = nullptr;
  Targets targets;
  if (args.size() > 3 ? !RefuseArity(ctx) : !FindDocumentToWrite(ctx, key, &document)) return;
  if (document == nullptr) return ctx.reply().Error(kNoKey);
  if (!FindTargets(ctx, *document, PathOrRoot(args, 2), &targets)) return;
  targets.KeepOutermost();
  int64_t cleared = 0;
  for (const Targets::Target& target : targets.all()) {
    const Location location = targets.LocationOf(target);
    const View old = Resolve(document->root.view(), location);
    if (old.is_container() ? old.size() == 0 : !old.is_number() || old.number() == 0) continue;
    Replace(document->root, location,
            old.is_number() ? Value::OfInteger(0) : Value::EmptyContainer(old.is_object()));
    ++cleared;
  }
  if (cleared > 0) FinishChange(ctx, key);
  ctx.reply().Integer(cleared);
}

}  // namespace slotmesh::node::json
