// XDELEX and XACKDEL, and what XADD and XTRIM share with them.
//
// A copy gets XDEL and XACK: what they say does not depend on what is pending there.
#include <algorithm>

#include "absl/container/inlined_vector.h"
#include "node/commands/common/lookup.h"
#include "node/commands/streams/streams_handlers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

bool ParseReferences(std::string_view word, std::optional<StreamReferences>* references) {
  if (references->has_value()) return false;
  if (EqualsIgnoreCase(word, "KEEPREF")) {
    *references = StreamReferences::kKeep;
  } else if (EqualsIgnoreCase(word, "DELREF")) {
    *references = StreamReferences::kDelete;
  } else if (EqualsIgnoreCase(word, "ACKED")) {
    *references = StreamReferences::kAcked;
  }
  return references->has_value();
}

namespace {

constexpr size_t kIdsPerEffectMax = 1024;

// `words` with ids behind them, as often as it takes.
void IdsEffect(CommandContext& ctx, const HashedKey& key, Args words,
               absl::Span<const StreamId> ids) {
  while (!ids.empty()) {
    const absl::Span<const StreamId> some = ids.subspan(0, kIdsPerEffectMax);
    const std::vector<StreamIdText> texts(some.begin(), some.end());
    std::vector<std::string_view> all(words.begin(), words.end());
    all.insert(all.end(), texts.begin(), texts.end());
    ctx.Effect(all, SlotOf(ctx, key));
    ids.remove_prefix(some.size());
  }
}

}  // namespace

void RemovalEffects(CommandContext& ctx, const HashedKey& key, const StreamRemoval& removal) {
  if (!ctx.wants_effects()) return;
  IdsEffect(ctx, key, {"XDEL", key.bytes}, removal.removed());
  for (const auto& [group, ids] : removal.acknowledged()) {
    IdsEffect(ctx, key, {"XACK", key.bytes, group}, ids);
  }
}

namespace {

struct RemovalRequest {
  std::optional<StreamReferences> references;
  Args ids;
};

// [KEEPREF|DELREF|ACKED] IDS count id [id ...] from this word on.
bool ParseRemoval(CommandContext& ctx, Args args, size_t from, RemovalRequest* request) {
  const auto refuse = [&](std::string_view error) {
    ctx.reply().Error(error);
    return false;
  };
  for (size_t i = from; i < args.size(); ++i) {
    if (ParseReferences(args[i], &request->references)) continue;
    if (!EqualsIgnoreCase(args[i], "IDS") || i + 1 == args.size()) return refuse(errors::kSyntax);
    const std::optional<int64_t> count =
        IntegerFromOrReply(ctx, args[++i], 1, "ERR Number of IDs must be a positive integer");
    if (!count) return false;
    if (static_cast<uint64_t>(*count) > args.size() - i - 1) {
      return refuse("ERR The `numids` parameter must match the number of arguments");
    }
    request->ids = args.subspan(i + 1, static_cast<size_t>(*count));
    i += request->ids.size();
  }
  return true;
}

void ReplyAllAbsent(Reply& reply, size_t count) {
  reply.Array(count);
  for (size_t i = 0; i < count; ++i) {
    reply.Integer(static_cast<int64_t>(StreamRemoval::Outcome::kAbsent));
  }
}

// Replies what `remove(removal, id)` says of each id.
template <typename Remove>
void RemoveAll(CommandContext& ctx, const HashedKey& key, Stream& stream,
               const RemovalRequest& request, Remove remove) {
  absl::InlinedVector<StreamId, 8> ids;
  for (const std::string_view word : request.ids) {
    ids.emplace_back();
    if (!StrictIdOrReply(ctx, word, &ids.back())) return;
  }
  StreamRemoval removal(stream, request.references.value_or(StreamReferences::kKeep));
  ctx.reply().Array(ids.size());
  for (const StreamId id : ids) ctx.reply().Integer(static_cast<int64_t>(remove(removal, id)));
  if (removal.removed().empty() && removal.acknowledged().empty()) return;
  RemovalEffects(ctx, key, removal);
  ctx.MarkChanged();
  if (removal.removed().empty()) return;
  ctx.db().SignalModified(key);
  ctx.Notify(kNotifyStream, "xdel", key.bytes);
}

}  // namespace

// XDELEX key [KEEPREF|DELREF|ACKED] IDS count id [id ...]: of each id a StreamRemoval::Outcome.
void XDelEx(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  Stream* stream = nullptr;
  if (!FindObjectToWrite(ctx, key, &ref, &stream)) return;
  RemovalRequest request;
  if (!ParseRemoval(ctx, args, 2, &request)) return;
  if (stream == nullptr) return ReplyAllAbsent(ctx.reply(), request.ids.size());
  RemoveAll(ctx, key, *stream, request,
            [](StreamRemoval& removal, StreamId id) { return removal.Remove(id); });
}

// XACKDEL key group [KEEPREF|DELREF|ACKED] IDS count id [id ...]: the same.
void XAckDel(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  Stream* stream = nullptr;
  if (!FindObjectToWrite(ctx, key, &ref, &stream)) return;
  RemovalRequest request;
  if (!ParseRemoval(ctx, args, 3, &request)) return;
  StreamGroup* const group = stream == nullptr ? nullptr : stream->FindGroup(args[2]);
  if (group == nullptr) return ReplyAllAbsent(ctx.reply(), request.ids.size());
  RemoveAll(ctx, key, *stream, request, [&](StreamRemoval& removal, StreamId id) {
    return removal.Acknowledge(args[2], *group, id);
  });
}

}  // namespace slotmesh::node
