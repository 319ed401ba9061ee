// XREAD and XREADGROUP.
//
// What a group's reading changes leaves through the journal as XGROUP SETID and, per entry, XCLAIM.
#include <list>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "node/commands/common/blocking.h"
#include "node/commands/common/lookup.h"
#include "node/commands/streams/streams_handlers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

struct ReadRequest {
  bool of_group = false;
  std::optional<std::string_view> group;
  std::string_view consumer;
  std::optional<int64_t> deadline;  // With BLOCK.
  int64_t count = 0;                // 0: all.
  std::optional<int64_t> claim_ms;  // What has been pending for so long is claimed, too.
  bool no_ack = false;
  size_t first_key = 0;  // Its word.
  size_t streams = 0;
  // Entries behind these are wanted; of a group kStreamIdMax stands for new ones.
  absl::InlinedVector<StreamId, 8> behind;
};

bool OnlyOfGroups(CommandContext& ctx, const ReadRequest& request, std::string_view option) {
  return request.of_group ||
         Refuse(ctx, StrCat("ERR The ", option,
                            " option is only supported by XREADGROUP. You called XREAD instead."));
}

bool ParseBlock(CommandContext& ctx, std::string_view word, ReadRequest* request) {
  request->deadline = DeadlineOfMillis(ctx, word);
  return request->deadline.has_value();
}

bool ParseCount(CommandContext& ctx, std::string_view word, ReadRequest* request) {
  const std::optional<int64_t> count = IntegerOrReply(ctx, word);
  if (count) request->count = *count < 0 ? 0 : *count;
  return count.has_value();
}

bool ParseClaimOption(CommandContext& ctx, std::string_view word, ReadRequest* request) {
  if (!OnlyOfGroups(ctx, *request, "CLAIM")) return false;
  request->claim_ms =
      IntegerOrReply(ctx, word, "ERR min-idle-time is not an integer or out of range");
  if (!request->claim_ms) return false;
  return *request->claim_ms >= 0 || Refuse(ctx, "ERR min-idle-time must be a positive integer");
}

bool ParseStreams(CommandContext& ctx, Args args, size_t first_key, ReadRequest* request) {
  request->first_key = first_key;
  request->streams = args.size() - first_key;
  if (request->streams % 2 != 0) {
    const std::string_view id = request->of_group ? ">" : "$";
    return Refuse(ctx, StrCat("ERR Unbalanced '", ctx.command().full_name(),
                              "' list of streams: for each stream key an ID or '", id,
                              "' must be specified."));
  }
  request->streams /= 2;
  return true;
}

bool ParseReadOptions(CommandContext& ctx, Args args, ReadRequest* request) {
  for (size_t i = 1; i < args.size() && request->first_key == 0; ++i) {
    const size_t more = args.size() - i - 1;
    if (more >= 1 && EqualsIgnoreCase(args[i], "BLOCK")) {
      if (!ParseBlock(ctx, args[++i], request)) return false;
    } else if (more >= 1 && EqualsIgnoreCase(args[i], "COUNT")) {
      if (!ParseCount(ctx, args[++i], request)) return false;
    } else if (more >= 1 && EqualsIgnoreCase(args[i], "CLAIM")) {
      if (!ParseClaimOption(ctx, args[++i], request)) return false;
    } else if (more >= 1 && EqualsIgnoreCase(args[i], "STREAMS")) {
      if (!ParseStreams(ctx, args, i + 1, request)) return false;
    } else if (more >= 2 && EqualsIgnoreCase(args[i], "GROUP")) {
      if (!OnlyOfGroups(ctx, *request, "GROUP")) return false;
      request->group = args[i + 1];
      request->consumer = args[i + 2];
      i += 2;
    } else if (EqualsIgnoreCase(args[i], "NOACK")) {
      if (!OnlyOfGroups(ctx, *request, "NOACK")) return false;
      request->no_ack = true;
    } else {
      return Refuse(ctx, errors::kSyntax);
    }
  }
  if (request->first_key == 0) return Refuse(ctx, errors::kSyntax);
  if (request->of_group && !request->group) {
    return Refuse(ctx, "ERR Missing GROUP option for XREADGROUP");
  }
  return true;
}

constexpr std::string_view kMeaningless =
    " ID is meaningless in the context of XREADGROUP: you want to read the history of this "
    "consumer by specifying a proper ID, or use the > ID to get new messages. The ";

// `stream` is null if there is none.
bool ParsePosition(CommandContext& ctx, std::string_view word, const Stream* stream,
                   const ReadRequest& request, StreamId* behind) {
  if (word == "$" || word == "+") {
    if (request.of_group) {
      return Refuse(ctx, StrCat("ERR The ", word, kMeaningless, word,
                                " ID would just return an empty result set."));
    }
    *behind = stream == nullptr ? StreamId{} : stream->last_id();
    if (word == "+" && stream != nullptr && stream->size() > 0) {
      *behind = stream->LastEntryId();
      behind->Decrement();
    }
    return true;
  }
  if (word == ">") {
    *behind = kStreamIdMax;
    return request.of_group ||
           Refuse(ctx,
                  "ERR The > ID can be specified only when calling XREADGROUP using the GROUP "
                  "<group> <consumer> option.");
  }
  return StrictIdOrReply(ctx, word, behind);
}

// Looks at every stream, so that all errors come before anything happens.
bool ParsePositions(CommandContext& ctx, Args args, ReadRequest* request) {
  for (size_t i = 0; i < request->streams; ++i) {
    const std::string_view key = args[request->first_key + i];
    const Stream* stream = nullptr;
    if (!FindObject(ctx, ctx.Hash(key), &stream)) return false;
    if (request->of_group && (stream == nullptr || !stream->FindGroup(*request->group))) {
      ReplyNoGroup(ctx, key, *request->group, " in XREADGROUP with GROUP option");
      return false;
    }
    request->behind.emplace_back();
    if (!ParsePosition(ctx, args[request->first_key + request->streams + i], stream, *request,
                       &request->behind.back())) {
      return false;
    }
  }
  return true;
}

// The reply of one or several streams: begun with the first that has something.
class StreamsReply {
 public:
  explicit StreamsReply(Reply& reply) : reply_(reply) {}

  void Begin(std::string_view key) {
    if (count_++ == 0) place_ = reply_.resp3() ? reply_.DeferMap() : reply_.DeferArray();
    if (!reply_.resp3()) reply_.Array(2);
    reply_.Bulk(key);
  }
  // False if there was none.
  bool Finish() {
    if (count_ > 0) reply_.Finish(place_, count_);
    return count_ > 0;
  }

 private:
  Reply& reply_;
  Reply::Deferred place_;
  size_t count_ = 0;
};

// Shows entries behind `behind`, at most `count` (0: all); says how many.
template <typename Show>
int64_t ShowBehind(const Stream& stream, StreamId behind, int64_t count, Show show) {
  int64_t shown = 0;
  if (!behind.Increment()) return 0;
  stream.Walk(behind, kStreamIdMax, /*backwards=*/false,
              [&](const StreamBlock& block, const StreamEntry& entry) {
                show(block, entry);
                return ++shown != count;
              });
  return shown;
}

// What is pending for the consumer behind `behind`; delivers it once more.
void ReplyHistory(CommandContext& ctx, const GroupInUse& use, StreamConsumer* consumer,
                  StreamId behind, int64_t count) {
  Reply& reply = ctx.reply();
  const Reply::Deferred array = reply.DeferArray();
  int64_t shown = 0;
  for (auto at = consumer->pending.upper_bound(behind); at != consumer->pending.end(); ++at) {
    if (ReplyEntryWithId(reply, *use.stream, *at)) {
      const uint64_t deliveries = use.group->FindPending(*at)->OneMoreDelivery();
      use.group->Assign(*at, consumer, ctx.now_ms(), deliveries);
      ClaimEffect(ctx, use, *at);
    } else {
      reply.Array(2);
      reply.Bulk(StreamIdText(*at));
      reply.NullArray();
    }
    if (++shown == count) break;
  }
  reply.Finish(array, static_cast<size_t>(shown));
}

// With CLAIM an entry comes with what is known of it: the time since it was delivered and how often
// that was.
void ReplyDelivered(Reply& reply, const StreamBlock& block, const StreamEntry& entry,
                    int64_t idle_ms, uint64_t deliveries) {
  reply.Array(4);
  ReplyIdAndPairs(reply, block, entry);
  reply.Integer(idle_ms);
  reply.Integer(static_cast<int64_t>(deliveries));
}

// What CLAIM takes, at most `request.count`: first what was given back, then what has been pending
// for the longest time.
std::vector<StreamId> Claimable(CommandContext& ctx, const GroupInUse& use,
                                const ReadRequest& request) {
  std::vector<StreamId> ids;
  if (!request.claim_ms) return ids;
  const auto take = [&](StreamId id) {
    if (use.stream->Contains(id)) ids.push_back(id);
    return request.count == 0 || static_cast<int64_t>(ids.size()) < request.count;
  };
  for (const auto& [place, id] : use.group->given_back()) {
    if (!take(id)) return ids;
  }
  for (const auto& [delivered_ms, id] : use.group->ByDelivery()) {
    if (ctx.now_ms() - delivered_ms < *request.claim_ms || !take(id)) break;
  }
  return ids;
}

// The consumer has them then. Says how many that were.
int64_t ReplyClaimedEntries(CommandContext& ctx, const GroupInUse& use, StreamConsumer* consumer,
                            const std::vector<StreamId>& ids) {
  for (const StreamId id : ids) {
    const StreamPending before = *use.group->FindPending(id);
    const int64_t idle = ctx.now_ms() - (before.given_back() ? 0 : before.delivered_ms);
    use.stream->Walk(id, id, /*backwards=*/false,
                     [&](const StreamBlock& block, const StreamEntry& entry) {
                       ReplyDelivered(ctx.reply(), block, entry, idle, before.deliveries);
                       return false;
                     });
    use.group->Assign(id, consumer, ctx.now_ms(), before.OneMoreDelivery());
    ClaimEffect(ctx, use, id);
  }
  return static_cast<int64_t>(ids.size());
}

// At most `count` (0: all) that the group has not seen yet; they are the consumer's then. Says how
// many that were.
int64_t ReplyNew(CommandContext& ctx, const GroupInUse& use, StreamConsumer* consumer,
                 const ReadRequest& request, int64_t count) {
  std::vector<StreamId> delivered;
  const bool wants_claims = !request.no_ack && ctx.wants_effects();
  const auto show = [&](const StreamBlock& block, const StreamEntry& entry) {
    use.stream->Advance(*use.group, entry.id);
    if (!request.no_ack) use.group->Assign(entry.id, consumer, ctx.now_ms(), 1);
    if (wants_claims) delivered.push_back(entry.id);
    if (request.claim_ms) return ReplyDelivered(ctx.reply(), block, entry, 0, 0);
    ReplyEntry(ctx.reply(), block, entry);
  };
  const int64_t shown = ShowBehind(*use.stream, use.group->last_id, count, show);
  for (const StreamId id : delivered) ClaimEffect(ctx, use, id);
  GroupIdEffect(ctx, use);
  return shown;
}

// Nothing is to be claimed yet: who waits looks again when the first entry has been pending for
// long enough.
void LookAgain(CommandContext& ctx, const GroupInUse& use, int64_t claim_ms) {
  for (const auto& [delivered_ms, id] : use.group->ByDelivery()) {
    if (!use.stream->Contains(id)) continue;
    int64_t when = 0;
    if (__builtin_add_overflow(delivered_ms, claim_ms, &when)) return;
    int64_t& next = use.group->next_look_ms;
    if (next > ctx.now_ms() && next <= when) return;
    next = when;
    return WakeWaitersAt(ctx, use.key.bytes, when);
  }
}

// Reads stream `i` for a group.
void ServeGroup(CommandContext& ctx, Args args, const ReadRequest& request, size_t i,
                StreamsReply& streams) {
  const std::string_view name = args[request.first_key + i];
  GroupInUse use = {.key = ctx.Hash(name), .name = *request.group};
  EntryRef ref;
  // ParsePositions has seen it, for reading.
  if (!FindObjectToWrite(ctx, use.key, &ref, &use.stream) || use.stream == nullptr) return;
  use.group = use.stream->FindGroup(*request.group);
  if (use.group == nullptr) return;
  if (request.behind[i] != kStreamIdMax) {
    StreamConsumer* const consumer = SeeConsumer(ctx, use, request.consumer);
    streams.Begin(name);
    return ReplyHistory(ctx, use, consumer, request.behind[i], request.count);
  }
  const std::vector<StreamId> claimable = Claimable(ctx, use, request);
  const auto claims = static_cast<int64_t>(claimable.size());
  const bool reads_new = use.stream->size() != 0 &&
                         use.stream->LastEntryId() > use.group->last_id &&
                         (request.count == 0 || claims < request.count);
  StreamConsumer* const consumer =
      SeeConsumer(ctx, use, request.consumer, claims > 0 || (reads_new && !request.no_ack));
  if (claims == 0 && !reads_new) {
    if (request.claim_ms && request.deadline && ctx.may_block()) {
      LookAgain(ctx, use, *request.claim_ms);
    }
    return;
  }
  streams.Begin(name);
  if (claims > 0 || !request.no_ack) consumer->active_ms = ctx.now_ms();
  const Reply::Deferred array = ctx.reply().DeferArray();
  int64_t shown = ReplyClaimedEntries(ctx, use, consumer, claimable);
  const int64_t left = request.count == 0 ? 0 : request.count - shown;
  if (reads_new) shown += ReplyNew(ctx, use, consumer, request, left);
  ctx.reply().Finish(array, static_cast<size_t>(shown));
  ctx.MarkChanged();
}

// Reads stream `i`.
void Serve(CommandContext& ctx, Args args, const ReadRequest& request, size_t i,
           StreamsReply& streams) {
  const std::string_view name = args[request.first_key + i];
  const Stream* stream = nullptr;
  if (!FindObject(ctx, ctx.Hash(name), &stream) || stream == nullptr || stream->size() == 0) return;
  if (stream->LastEntryId() <= request.behind[i]) return;
  streams.Begin(name);
  Reply& reply = ctx.reply();
  const Reply::Deferred array = reply.DeferArray();
  const int64_t shown = ShowBehind(
      *stream, request.behind[i], request.count,
      [&](const StreamBlock& block, const StreamEntry& entry) { ReplyEntry(reply, block, entry); });
  reply.Finish(array, static_cast<size_t>(shown));
}

// Waits with `$` and `+` replaced by what they mean now.
void Wait(CommandContext& ctx, Args args, const ReadRequest& request) {
  std::vector<std::string_view> words(args.begin(), args.end());
  std::list<StreamIdText> ids;
  for (size_t i = 0; i < request.streams; ++i) {
    std::string_view& word = words[request.first_key + request.streams + i];
    if (word == "$" || word == "+") word = ids.emplace_back(request.behind[i]);
  }
  WaitForKeys(ctx, words, args.subspan(request.first_key, request.streams),
              {.kind = ValueKind::kStream,
               .or_without_key = request.of_group,
               .deadline_ms = *request.deadline,
               .on_timeout = [](Client& client) { client.reply().NullArray(); }});
}

// KeepsWaiting() for XREAD, whose stream is ready only if it has an entry after the given id. A
// reader of a group, in contrast, is told when its key has another kind.
bool KeepsWaitingForEntries(CommandContext& ctx, Args args, const ReadRequest& request) {
  if (!ctx.client().rerun.resumes_wait || request.of_group || !request.deadline) return false;
  for (size_t at = request.first_key; at < request.first_key + request.streams; ++at) {
    ParsedStreamId behind;
    if (!ParseStreamId(args[at + request.streams], StreamIdForm::kStrict, 0, &behind)) return false;
    const Stream* stream = nullptr;
    if (HoldsKind(ctx, args[at], ValueKind::kStream) &&
        FindObject(ctx, ctx.Hash(args[at]), &stream) && stream != nullptr && stream->size() > 0 &&
        behind.id < stream->LastEntryId()) {
      return false;
    }
  }
  return true;
}

void Read(CommandContext& ctx, Args args, bool of_group) {
  ReadRequest request = {.of_group = of_group};
  if (!ParseReadOptions(ctx, args, &request)) return;
  if (KeepsWaitingForEntries(ctx, args, request)) return Wait(ctx, args, request);
  if (!ParsePositions(ctx, args, &request)) return;
  StreamsReply streams(ctx.reply());
  for (size_t i = 0; i < request.streams; ++i) {
    of_group ? ServeGroup(ctx, args, request, i, streams) : Serve(ctx, args, request, i, streams);
  }
  if (streams.Finish()) return;
  if (request.deadline) return Wait(ctx, args, request);
  ctx.reply().NullArray();
}

}  // namespace

// XREAD [COUNT count] [BLOCK ms] STREAMS key [key ...] id [id ...]
void XRead(CommandContext& ctx, Args args) { Read(ctx, args, /*of_group=*/false); }

// XREADGROUP GROUP group consumer [COUNT count] [BLOCK ms] [CLAIM min-idle-time] [NOACK]
// STREAMS key [...] id [...]
void XReadGroup(CommandContext& ctx, Args args) { Read(ctx, args, /*of_group=*/true); }

}  // namespace slotmesh::node
