#include "admin/writer/large_write.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "admin/resp/cause.h"
#include "admin/writer/value_commands.h"
#include "node/resp/errors.h"
#include "node/resp/request_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// A larger RESTORE stalls the server noticeably, and may overflow a replica's output buffer.
constexpr uint64_t kQuickRestoreBytesMax = 64 << 20;
// Commands need several copies of an element in the tool's memory.
constexpr uint64_t kCheapElementBytesMax = 4 << 20;

}  // namespace

LargeWrite::LargeWrite(Environment environment, const EncodedValue& value,
                       const PartialKey::Publication& publication)
    : env_(std::move(environment)),
      value_(value),
      publication_(publication),
      payload_bytes_(value.CountPayloadBytes()),
      begin_(env_.now()),
      nonce_(absl::ToUnixNanos(begin_)) {}

absl::StatusOr<bool> LargeWrite::CanJoin() const {
  const std::string absent = PartialKeyName(publication_.key, nonce_);
  std::string request;
  node::AppendRequest(request, {"SERVERBACKUP", "JOIN", absent, absent});
  OwnerCall call{.write = [&request](ByteSink sink) { return sink(request); }, .changes = false};
  ASSIGN_OR_RETURN(const node::ReplyValue reply, env_.call(call));
  return reply.text == node::errors::kNoSuchKey || CauseOf(reply) == Cause::kOutOfMemory;
}

absl::StatusOr<std::vector<LargeWrite::Method>> LargeWrite::Plan() const {
  const bool fits = payload_bytes_ <= env_.limit.bytes;
  const bool has_commands = HasValueCommands(value_) && value_.longest_string() <= env_.limit.bytes;
  // A stream's commands lose the idle times of its consumers.
  const bool prefers_commands = has_commands && value_.kind() != node::ValueKind::kStream &&
                                value_.longest_string() <= kCheapElementBytesMax &&
                                (!fits || payload_bytes_ > kQuickRestoreBytesMax);
  std::vector<Method> methods;
  if (prefers_commands) methods.push_back(Method::kCommands);
  if (fits) methods.push_back(Method::kRestore);
  if (methods.empty()) {
    ASSIGN_OR_RETURN(const bool joins, CanJoin());
    if (joins) methods.push_back(Method::kJoin);
  }
  if (has_commands && !prefers_commands) methods.push_back(Method::kCommands);
  if (!methods.empty()) return methods;
  return absl::FailedPreconditionError(StrCat("its value of ", payload_bytes_,
                                              " bytes cannot be split, and ", env_.limit.directive,
                                              " allows ", env_.limit.bytes,
                                              ". Raise that limit. A current slotmesh takes any "
                                              "value from a user with +serverbackup|join ~",
                                              kPartialKeyPrefix, "*"));
}

absl::Status LargeWrite::Check() const { return Plan().status(); }

PartialKey::Publication LargeWrite::PublicationNow() const {
  PartialKey::Publication now = publication_;
  if (now.ttl_ms > 0 && !now.absolute_ttl)
    now.ttl_ms = std::max<int64_t>(now.ttl_ms - absl::ToInt64Milliseconds(env_.now() - begin_), 1);
  return now;
}

absl::StatusOr<bool> LargeWrite::Restore() {
  const auto write = [this](ByteSink sink) {
    const auto [key, replace, ttl_ms, absolute_ttl] = PublicationNow();
    std::string head;
    node::AppendWordCount(head, 4 + (replace ? 1 : 0) + (absolute_ttl ? 1 : 0));
    node::AppendWord(head, "RESTORE");
    node::AppendWord(head, key);
    node::AppendWord(head, StrCat(ttl_ms));
    std::string tail = "\r\n";
    if (replace) node::AppendWord(tail, "REPLACE");
    if (absolute_ttl) node::AppendWord(tail, "ABSTTL");
    absl::Status sent = sink(StrCat(head, "$", payload_bytes_, "\r\n"));
    if (!sent.ok()) return sent;
    sent = value_.WritePayload(
        [&](std::string_view part) { return interrupted() ? absl::CancelledError() : sink(part); });
    return sent.ok() ? sink(tail) : sent;
  };
  OwnerCall call{.write = write, .loaded_bytes = std::max(payload_bytes_, value_.loaded_bytes())};
  const absl::StatusOr<node::ReplyValue> reply = env_.call(call);
  may_be_written_ = may_be_written_ || call.may_have_run;
  if (!reply.ok()) return reply.status();
  if (!reply->is_error() || CauseOf(*reply) == Cause::kKeyExists) return !reply->is_error();
  return RefusalOf(reply->text);
}

absl::Status LargeWrite::Fill(Method method, PartialKey& partial) const {
  const auto add = [&](node::Args words) {
    return partial.is_part_full() && interrupted() ? absl::CancelledError() : partial.Add(words);
  };
  if (method == Method::kCommands) {
    const absl::Status added = EmitValueCommands(value_, partial.name(), add);
    return added.ok() ? partial.Complete() : added;
  }
  const absl::Status added = value_.WritePayload([&](std::string_view piece) {
    return add({"RPUSH", partial.name(), piece});
  });
  return added.ok() ? partial.CompleteByJoining(std::max(payload_bytes_, value_.loaded_bytes()))
                    : added;
}

absl::StatusOr<bool> LargeWrite::Build(Method method) {
  for (int starts = 1;; ++starts) {
    PartialKey partial(PartialKeyName(publication_.key, ++nonce_), env_.call);
    const absl::Status filled = Fill(method, partial);
    absl::StatusOr<bool> written = filled.ok() ? partial.Publish(PublicationNow()) : filled;
    may_be_written_ = may_be_written_ || partial.may_be_published();
    if (written.ok() || absl::IsUnavailable(written.status())) return written;
    partial.Discard();
    if (!absl::IsAborted(written.status())) return written;
    if (starts == kStartsMax) return absl::FailedPreconditionError(written.status().message());
  }
}

absl::StatusOr<bool> LargeWrite::Run() {
  ASSIGN_OR_RETURN(const std::vector<Method> methods, Plan());
  absl::Status refusal;
  for (const Method method : methods) {
    absl::StatusOr<bool> written = method == Method::kRestore ? Restore() : Build(method);
    if (written.ok()) return *written || may_be_written_;
    if (!absl::IsFailedPrecondition(written.status())) return written;
    refusal.Update(written.status());
  }
  if (CauseOf(refusal) != Cause::kBulkTooLong) return refusal;
  if (CanJoin().value_or(false)) {
    const absl::StatusOr<bool> written = Build(Method::kJoin);
    return written.ok() ? *written || may_be_written_ : written;
  }
  return absl::FailedPreconditionError(
      StrCat("its value of ", payload_bytes_,
             " bytes exceeds proto-max-bulk-len, and cannot be written in parts. Raise that limit. "
             "The tool needs +config|get to read it"));
}

}  // namespace slotmesh::admin
