// XCFGSET and XIDMPRECORD: idempotent producers, apart from their XADD.
#include "node/commands/common/lookup.h"
#include "node/commands/streams/streams_handlers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using Limits = StreamProducers::Limits;

// The key's stream. False, with the error replied, if there is none.
bool FindStreamToWrite(CommandContext& ctx, const HashedKey& key, Stream** stream) {
  EntryRef ref;
  if (!FindObjectToWrite(ctx, key, &ref, stream)) return false;
  if (*stream == nullptr) ctx.reply().Error(errors::kNoSuchKey);
  return *stream != nullptr;
}

// A limit of XCFGSET.
struct LimitOption {
  std::string_view name;
  uint64_t Limits::*limit;
  uint64_t max;
  std::string_view unit;
  bool given = false;
};

bool ParseProducerLimit(CommandContext& ctx, std::string_view word, LimitOption* option,
                        Limits* limits) {
  if (option->given) {
    ctx.reply().Error(StrCat("ERR ", option->name, " specified multiple times"));
    return false;
  }
  const std::optional<int64_t> value = IntegerOrReply(ctx, word);
  if (!value) return false;
  if (*value < 1 || static_cast<uint64_t>(*value) > option->max) {
    ctx.reply().Error(
        StrCat("ERR ", option->name, " must be between 1 and ", option->max, " ", option->unit));
    return false;
  }
  option->given = true;
  limits->*option->limit = static_cast<uint64_t>(*value);
  return true;
}

bool ParseLimits(CommandContext& ctx, Args args, Limits* limits) {
  if (args.size() == 2) {
    ctx.reply().Error("ERR At least one parameter must be specified");
    return false;
  }
  LimitOption options[] = {
      {"IDMP-DURATION", &Limits::seconds, Limits::kSecondsMax, "seconds"},
      {"IDMP-MAXSIZE", &Limits::marks, Limits::kMarksMax, "entries"},
  };
  for (size_t i = 2; i < args.size(); i += 2) {
    LimitOption* named = nullptr;
    for (LimitOption& option : options) {
      if (EqualsIgnoreCase(args[i], option.name)) named = &option;
    }
    if (named == nullptr || i + 1 == args.size()) {
      ctx.reply().Error(errors::kSyntax);
      return false;
    }
    if (!ParseProducerLimit(ctx, args[i + 1], named, limits)) return false;
  }
  return true;
}

}  // namespace

// XCFGSET key [IDMP-DURATION seconds] [IDMP-MAXSIZE count]
void XCfgSet(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  Stream* stream = nullptr;
  if (!FindStreamToWrite(ctx, key, &stream)) return;
  const Limits before = stream->producers() == nullptr ? Limits() : stream->producers()->limits();
  Limits limits = before;
  if (!ParseLimits(ctx, args, &limits)) return;
  ctx.reply().Ok();
  if (limits == before) return;
  stream->MakeProducers().SetLimits(limits);
  ctx.MarkChanged();
}

// XIDMPRECORD key producer id entry: as if the producer had added the entry with this id.
void XIdmpRecord(CommandContext& ctx, Args args) {
  StreamId entry;
  if (!StrictIdOrReply(ctx, args[4], &entry)) return;
  if (args[2].empty()) return ctx.reply().Error("ERR producer ID must be non-empty");
  if (args[3].empty()) return ctx.reply().Error("ERR idempotent ID must be non-empty");
  const HashedKey key = ctx.Key(1);
  Stream* stream = nullptr;
  if (!FindStreamToWrite(ctx, key, &stream)) return;
  if (!stream->Contains(entry)) return ctx.reply().Error("ERR No such message in stream");
  std::optional<StreamId> known;
  if (stream->producers() != nullptr) known = stream->producers()->Find(args[2], args[3]);
  if (known && *known != entry) {
    return ctx.reply().Error("ERR IID already exists for this producer with a different stream ID");
  }
  ctx.reply().Ok();
  if (known) return;
  stream->MakeProducers().Add(args[2], args[3], entry);
  ctx.MarkChanged();
}

}  // namespace slotmesh::node
