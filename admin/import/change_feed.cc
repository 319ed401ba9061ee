#include "admin/import/change_feed.h"

#include <cstddef>

#include "absl/strings/str_cat.h"

namespace slotmesh::admin {
namespace {

constexpr char kInvalidationChannel[] = "__redis__:invalidate";
constexpr size_t kPolledNamesMax = 100'000;

// False if `message` is the reply to a request.
bool TakeInvalidation(node::ReplyValue& message, KeyChanges* changes) {
  std::vector<node::ReplyValue>& words = message.elements;
  const bool pushed = words.size() == 2 && words[0].text == "invalidate";
  const bool published = words.size() == 3 && words[1].text == kInvalidationChannel;
  if (!pushed && !published) return message.kind == node::ReplyKind::kPush;
  changes->all = changes->all || words.back().is_null();
  for (node::ReplyValue& key : words.back().elements) changes->names.push_back(std::move(key.text));
  return true;
}

}  // namespace

// The caller has read no key yet, so the invalidations that Require() skips do not matter.
absl::Status ChangeFeed::TrackItself() {
  absl::Status done = client_.Require({"HELLO", "3"}).status();
  if (done.ok() && only_.has_value())
    done = client_.Require({"SELECT", absl::StrCat(*only_)}).status();
  if (done.ok()) done = client_.Require({"CLIENT", "TRACKING", "ON", "BCAST"}).status();
  if (done.ok() && only_.has_value()) done = client_.Require({"DBSIZE"}).status();
  return done;
}

absl::Status ChangeFeed::TrackThrough(PatientClient& tracker) {
  const absl::StatusOr<node::ReplyValue> id = client_.Require({"CLIENT", "ID"});
  if (!id.ok()) return id.status();
  absl::Status subscribed = client_.Require({"SUBSCRIBE", kInvalidationChannel}).status();
  if (!subscribed.ok()) return subscribed;
  return tracker
      .Require({"CLIENT", "TRACKING", "ON", "REDIRECT", absl::StrCat(id->integer), "BCAST"})
      .status();
}

absl::Status ChangeFeed::Poll(absl::Duration wait, KeyChanges* changes) {
  while (changes->names.size() < kPolledNamesMax) {
    auto message = client_.Listen(std::exchange(wait, absl::ZeroDuration()));
    if (!message.ok() || !message->has_value()) return message.status();
    TakeInvalidation(**message, changes);
  }
  return absl::OkStatus();
}

// A server may send the broadcasts of one turn of its loop behind the replies of that turn. The
// second request collects what the first has overtaken.
absl::Status ChangeFeed::CatchUp(KeyChanges* changes) {
  absl::Status done = RoundTrip(changes);
  return done.ok() ? RoundTrip(changes) : done;
}

// On a single port, DBSIZE reaches the database's owner. Elsewhere, even an error reply follows all
// earlier messages.
absl::Status ChangeFeed::RoundTrip(KeyChanges* changes) {
  absl::StatusOr<node::ReplyValue> reply = client_.Ask({only_.has_value() ? "DBSIZE" : "PING"});
  while (reply.ok() && TakeInvalidation(*reply, changes)) reply = client_.Next();
  if (reply.ok() && reply->is_error() && only_.has_value())
    return client_.Refusal("DBSIZE", reply->text);
  return reply.status();
}

}  // namespace slotmesh::admin
