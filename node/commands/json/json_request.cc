#include "node/commands/json/json_request.h"

#include <utility>

#include "node/commands/common/allocation.h"
#include "node/commands/common/lookup.h"
#include "node/json/limits.h"
#include "node/json/select.h"
#include "node/json/text_parser.h"
#include "node/resp/errors.h"

namespace slotmesh::node::json {
namespace {

template <typename T>
bool AsDocument(CommandContext& ctx, const Entry* entry, T** document) {
  if (entry != nullptr && !Holds<Document>(*entry))
    return Refuse(ctx, "-Existing key has wrong Redis type");
  *document = entry == nullptr ? nullptr : static_cast<T*>(entry->object());
  return true;
}

}  // namespace

bool RefuseArity(CommandContext& ctx) { return Refuse(ctx, WrongArity(ctx.command().full_name())); }

bool ParseValue(CommandContext& ctx, std::string_view text, Value* value) {
  absl::StatusOr<Value> parsed = ParseText(text);
  if (!Succeeds(ctx, parsed.status())) return false;
  *value = *std::move(parsed);
  return true;
}

bool ParseIndex(CommandContext& ctx, std::string_view text, int64_t* index) {
  return IntegerInOrReply(ctx, text, INT64_MIN, INT64_MAX, "-Couldn't parse as integer", index);
}

bool FindDocument(CommandContext& ctx, const HashedKey& key, const Document** document) {
  return AsDocument(ctx, FindForReading(ctx, key, ClientLookup(ctx)), document);
}

bool FindDocumentToWrite(CommandContext& ctx, const HashedKey& key, Document** document) {
  return AsDocument(ctx, ctx.db().FindWrite(key, ctx.now_ms()).entry, document);
}

int64_t StepsFor(CommandContext& ctx, const Document& document) {
  return IsFromAnotherCopy(ctx.origin()) ? INT64_MAX : PathStepsMax(document.root.bytes());
}

absl::Status FindMatches(const Document& document, const Path& path, bool first_only,
                         int64_t* steps, Matches* matches) {
  return Select(document.root.view(), path.query(), steps, [&](View value, Location) {
    matches->push_back(value);
    return !first_only;
  });
}

bool FindTargets(CommandContext& ctx, const Document& document, std::string_view path,
                 Targets* targets) {
  Path parsed;
  int64_t steps = StepsFor(ctx, document);
  return Succeeds(ctx, parsed.Parse(path)) &&
         Succeeds(ctx, targets->Find(document.root.view(), parsed.query(), &steps));
}

bool AdmitGrowth(CommandContext& ctx, const Document& document, size_t bytes) {
  if (bytes == 0 || IsFromAnotherCopy(ctx.origin())) return true;
  if (document.root.bytes() + bytes > kDocumentBytesMax) return Refuse(ctx, kTooLarge);
  return AdmitAllocation(ctx, bytes);
}

void FinishChange(CommandContext& ctx, const HashedKey& key, std::string_view event) {
  ctx.db().SignalModified(key);
  ctx.MarkChanged();
  ctx.Notify(kNotifyModule, event, key.bytes);
}

}  // namespace slotmesh::node::json
