#include "admin/import/change_feed.h"

#include <cstddef>

#include "absl/strings/str_cat.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr char kInvalidationChannel[] = "__redis__:invalidate";
// Poll() must return although a busy server sends without a pause.
constexpr size_t kPolledNamesMax = 100'000;

// Adds an invalidation to *changes, and ignores any other push message. False if `message` is the
// reply to a request.
bool TakeInvalidation(node::ReplyValue& message, KeyChanges* changes) {
  std::vector<node::ReplyValue>& words = message.elements;
  // RESP3 pushes an invalidation, and RESP2 publishes it on a channel.
  const bool pushed = words.size() == 2 && words[0].text == "invalidate";
  const bool published = words.size() == 3 && words[1].text == kInvalidationChannel;
  if (!pushed && !published) return message.kind == node::ReplyKind::kPush;
  if (words.back().is_null()) changes->all = true;  // A flush sends null instead of names.
  for (node::ReplyValue& key : words.back().elements) changes->names.push_back(std::move(key.text));
  return true;
}

}  // namespace

// The caller has read no key yet, so the invalidations that Require() skips do not matter.
absl::Status ChangeFeed::TrackItself() {
  RETURN_IF_ERROR(client_.Require({"HELLO", "3"}).status());
  if (whole_database_.has_value())
    RETURN_IF_ERROR(client_.Require({"SELECT", absl::StrCat(*whole_database_)}).status());
  RETURN_IF_ERROR(client_.Require({"CLIENT", "TRACKING", "ON", "BCAST"}).status());
  // On a single port, this request reaches the database's owner, whose changes are to be tracked.
  if (whole_database_.has_value()) RETURN_IF_ERROR(client_.Require({"DBSIZE"}).status());
  return absl::OkStatus();
}

absl::Status ChangeFeed::TrackThrough(SourceConnection& tracker) {
  ASSIGN_OR_RETURN(const node::ReplyValue id, client_.Require({"CLIENT", "ID"}));
  RETURN_IF_ERROR(client_.Require({"SUBSCRIBE", kInvalidationChannel}).status());
  return tracker
      .Require({"CLIENT", "TRACKING", "ON", "REDIRECT", absl::StrCat(id.integer), "BCAST"})
      .status();
}

absl::Status ChangeFeed::Poll(absl::Duration wait, KeyChanges* changes) {
  while (changes->names.size() < kPolledNamesMax) {
    ASSIGN_OR_RETURN(std::optional<node::ReplyValue> message, client_.Listen(wait));
    if (!message.has_value()) break;
    TakeInvalidation(*message, changes);
    wait = absl::ZeroDuration();
  }
  return absl::OkStatus();
}

// A server may send the broadcasts of one turn of its loop behind the replies of that turn. The
// second request collects what the first has overtaken.
absl::Status ChangeFeed::CatchUp(KeyChanges* changes) {
  RETURN_IF_ERROR(RoundTrip(changes));
  return RoundTrip(changes);
}

// On a single port, DBSIZE reaches the database's owner. Redirect, even an error reply follows all
// earlier messages.
absl::Status ChangeFeed::RoundTrip(KeyChanges* changes) {
  absl::StatusOr<node::ReplyValue> reply =
      client_.Ask({whole_database_.has_value() ? "DBSIZE" : "PING"});
  while (reply.ok() && TakeInvalidation(*reply, changes)) reply = client_.Next();
  if (reply.ok() && reply->is_error() && whole_database_.has_value())
    return client_.Refusal("DBSIZE", reply->text);
  return reply.status();
}

}  // namespace slotmesh::admin
