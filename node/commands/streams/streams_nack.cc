// XNACK.
#include "absl/container/inlined_vector.h"
#include "node/commands/common/lookup.h"
#include "node/commands/streams/streams_handlers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

struct NackRequest {
  enum class Mode : uint8_t {
    kSilent = 0,  // As if it had not been delivered.
    kFail = 1,    // The delivery counts.
    kFatal = 2,   // As if there had been as many as can be counted.
  };
  Mode mode = Mode::kSilent;
  Args ids;
  std::optional<uint64_t> deliveries;
  bool force = false;
};

bool ParseMode(std::string_view word, NackRequest::Mode* mode) {
  if (EqualsIgnoreCase(word, "SILENT")) {
    *mode = NackRequest::Mode::kSilent;
  } else if (EqualsIgnoreCase(word, "FAIL")) {
    *mode = NackRequest::Mode::kFail;
  } else if (EqualsIgnoreCase(word, "FATAL")) {
    *mode = NackRequest::Mode::kFatal;
  } else {
    return false;
  }
  return true;
}

// count id [id ...], whose first word is args[*at]; *at is then the last.
bool ParseNackIds(CommandContext& ctx, Args args, size_t* at, Args* ids) {
  constexpr std::string_view kNotPositive = "ERR numids must be a positive integer";
  const std::optional<int64_t> count = IntegerFromOrReply(ctx, args[*at], 1, kNotPositive);
  if (!count) return false;
  if (*count > INT32_MAX || static_cast<size_t>(*count) > args.size() - *at - 1) {
    ctx.reply().Error(*count > INT32_MAX ? kNotPositive : "ERR number of IDs doesn't match numids");
    return false;
  }
  *ids = args.subspan(*at + 1, static_cast<size_t>(*count));
  *at += ids->size();
  return true;
}

bool ParseNack(CommandContext& ctx, Args args, NackRequest* request) {
  const auto refuse = [&](std::string_view error) {
    ctx.reply().Error(error);
    return false;
  };
  if (!ParseMode(args[3], &request->mode)) {
    return refuse("ERR mode must be SILENT, FAIL, or FATAL");
  }
  for (size_t i = 4; i < args.size(); ++i) {
    const bool more = i + 1 < args.size();
    if (more && EqualsIgnoreCase(args[i], "IDS")) {
      if (!ParseNackIds(ctx, args, &++i, &request->ids)) return false;
    } else if (more && EqualsIgnoreCase(args[i], "RETRYCOUNT")) {
      const std::optional<int64_t> count = IntegerOrReply(ctx, args[++i]);
      if (!count) return false;
      if (*count < 0) return refuse("ERR Invalid RETRYCOUNT value, must be >= 0");
      request->deliveries = static_cast<uint64_t>(*count);
    } else if (EqualsIgnoreCase(args[i], "FORCE")) {
      request->force = true;
    } else {
      return refuse(
          StrCat("ERR Unrecognized XNACK option '", args[i].substr(0, args[i].find('\0')), "'"));
    }
  }
  return !request->ids.empty() || refuse("ERR syntax error, expected IDS keyword");
}

// How often it counts as delivered then.
uint64_t DeliveriesAfter(const NackRequest& request, uint64_t deliveries) {
  if (request.deliveries) return *request.deliveries;
  switch (request.mode) {
    case NackRequest::Mode::kSilent:
      return deliveries == 0 ? 0 : deliveries - 1;
    case NackRequest::Mode::kFail:
      return deliveries;
    case NackRequest::Mode::kFatal:
      break;
  }
  return StreamPending::kDeliveriesMax;
}

}  // namespace

// XNACK key group SILENT|FAIL|FATAL IDS count id [id ...] [RETRYCOUNT count] [FORCE]: how many are
// nobody's now.
void XNack(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  Stream* stream = nullptr;
  if (!FindObjectToWrite(ctx, key, &ref, &stream)) return;
  StreamGroup* const group = stream == nullptr ? nullptr : stream->FindGroup(args[2]);
  if (group == nullptr) return ReplyNoGroup(ctx, args[1], args[2]);
  NackRequest request;
  if (!ParseNack(ctx, args, &request)) return;
  absl::InlinedVector<StreamId, 8> ids;
  for (const std::string_view word : request.ids) {
    ids.emplace_back();
    if (!StrictIdOrReply(ctx, word, &ids.back())) return;
  }
  int64_t given_back = 0;
  for (const StreamId id : ids) {
    const StreamPending* pending = group->FindPending(id);
    if (pending == nullptr && !(request.force && stream->Contains(id))) continue;
    group->GiveBack(id, DeliveriesAfter(request, pending == nullptr ? 0 : pending->deliveries));
    ++given_back;
  }
  ctx.reply().Integer(given_back);
  if (given_back == 0) return;
  ctx.MarkChanged(given_back);
  // Who waits for entries to claim gets them.
  ctx.engine().key_waiters.OnTouched(ctx.client().database, key.bytes);
}

}  // namespace slotmesh::node
