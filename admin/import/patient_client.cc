#include "admin/import/patient_client.h"

#include "admin/resp/cause.h"
#include "node/resp/request_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

absl::Status PatientClient::Break(const absl::Status& error) {
  broken_ = true;
  return About(address_, CausedBy(error, absl::UnavailableError(error.message())));
}

absl::Status PatientClient::Send(std::string_view requests) {
  const absl::Status sent = client_.Send(requests);
  return sent.ok() ? sent : Break(sent);
}

absl::StatusOr<node::ReplyValue> PatientClient::Next() {
  for (int timeouts = 1;; ++timeouts) {
    absl::StatusOr<node::ReplyValue> reply = client_.Next();
    if (reply.ok()) return reply;
    if (!absl::IsDeadlineExceeded(reply.status()) || timeouts == kTimeoutsMax ||
        !keeps_waiting_()) {
      return Break(reply.status());
    }
  }
}

absl::StatusOr<node::ReplyValue> PatientClient::Ask(const std::vector<std::string>& words) {
  std::string request;
  node::AppendWordCount(request, words.size());
  for (const std::string& word : words) node::AppendWord(request, word);
  if (absl::Status sent = Send(request); !sent.ok()) return sent;
  return Next();
}

absl::StatusOr<std::optional<node::ReplyValue>> PatientClient::Listen(absl::Duration wait) {
  absl::StatusOr<std::optional<node::ReplyValue>> message = client_.Listen(wait);
  if (!message.ok()) return Break(message.status());
  return message;
}

absl::StatusOr<node::ReplyValue> PatientClient::Require(const std::vector<std::string>& words) {
  absl::StatusOr<node::ReplyValue> reply = Ask(words);
  while (reply.ok() && reply->kind == node::ReplyKind::kPush) reply = Next();
  if (reply.ok() && reply->is_error()) return Refusal(words[0], reply->text);
  return reply;
}

absl::Status PatientClient::Refusal(std::string_view command, const std::string& error) {
  const absl::Status refusal = RefusalOf(error, StrCat(command, ": "));
  return IsTransientError(error) ? Break(refusal) : About(address_, refusal);
}

}  // namespace slotmesh::admin
