#include "admin/import/source_connection.h"

#include "admin/resp/cause.h"
#include "node/resp/request_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

absl::Status SourceConnection::Break(const absl::Status& error) {
  broken_ = true;
  return About(address_, CausedBy(error, absl::UnavailableError(error.message())));
}

absl::Status SourceConnection::Send(std::string_view requests) {
  const absl::Status sent = client_.Send(requests);
  return sent.ok() ? sent : Break(sent);
}

absl::StatusOr<node::ReplyValue> SourceConnection::Next() {
  for (int timeouts = 1;; ++timeouts) {
    absl::StatusOr<node::ReplyValue> reply = client_.Next();
    if (reply.ok()) return reply;
    // After a timeout, the server may only be busy. Reconnecting would cost a scan of all its keys.
    const bool waits_again =
        absl::IsDeadlineExceeded(reply.status()) && timeouts < kTimeoutsMax && keeps_waiting_();
    if (!waits_again) return Break(reply.status());
  }
}

absl::StatusOr<node::ReplyValue> SourceConnection::Ask(const std::vector<std::string>& words) {
  std::string request;
  node::AppendWordCount(request, words.size());
  for (const std::string& word : words) node::AppendWord(request, word);
  RETURN_IF_ERROR(Send(request));
  return Next();
}

absl::StatusOr<std::optional<node::ReplyValue>> SourceConnection::Listen(absl::Duration wait) {
  absl::StatusOr<std::optional<node::ReplyValue>> message = client_.Listen(wait);
  if (!message.ok()) return Break(message.status());
  return message;
}

absl::StatusOr<node::ReplyValue> SourceConnection::Require(const std::vector<std::string>& words) {
  absl::StatusOr<node::ReplyValue> reply = Ask(words);
  while (reply.ok() && reply->kind == node::ReplyKind::kPush) reply = Next();
  if (reply.ok() && reply->is_error()) return Refusal(words[0], reply->text);
  return reply;
}

absl::Status SourceConnection::Refusal(std::string_view command, const std::string& error) {
  const absl::Status refusal = RefusalOf(error, StrCat(command, ": "));
  // An error such as LOADING means a restart or a failover, which callers handle by reconnecting.
  return IsTransientError(error) ? Break(refusal) : About(address_, refusal);
}

}  // namespace slotmesh::admin
