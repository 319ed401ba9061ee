#include "admin/writer/partial_key.h"

#include "admin/resp/cause.h"
#include "node/codec/crc64.h"
#include "node/resp/errors.h"
#include "node/resp/request_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {
namespace {

absl::Status PartsLost() {
  return absl::AbortedError("its parts were evicted, deleted or lost in failovers");
}

}  // namespace

// The key's own name cannot be the tag, because it may contain a brace.
std::string PartialKeyName(std::string_view key, uint64_t nonce) {
  const slots::Slot slot = slots::HashSlot(key);
  int tag = 0;  // Each slot has one below 110,000.
  while (slots::HashSlot(StrCat(tag)) != slot) ++tag;
  return StrCat(kPartialKeyPrefix, "{", tag, "}", node::Crc64(nonce, key));
}

void PartialKey::Queue(node::Args words) {
  if (queued_++ == 0) node::AppendRequest(requests_, {"MULTI"});
  node::AppendRequest(requests_, words);
}

absl::StatusOr<std::vector<node::ReplyValue>> PartialKey::Transact(OwnerCall& call) {
  node::AppendRequest(requests_, {"EXEC"});
  const size_t commands = std::exchange(queued_, 0);
  call.write = [this](ByteSink sink) { return sink(requests_); };
  call.requests = commands + 2;
  absl::StatusOr<node::ReplyValue> reply = call_(call);
  requests_.clear();
  if (!reply.ok()) return reply.status();
  if (reply->is_error()) return RefusalOf(reply->text);
  if (reply->elements.size() != commands) return PartsLost();
  return std::move(reply->elements);
}

void PartialKey::QueueInPart(node::Args words) {
  if (queued_ == 0) Queue({"PEXPIRETIME", name_});
  Queue(words);
}

absl::Status PartialKey::SendPart(const std::string& name, uint64_t loaded_bytes) {
  // The count makes the deadlines of two parts differ within one millisecond.
  QueueInPart({"PEXPIRE", name, StrCat(absl::ToInt64Milliseconds(kLifetime) + ++parts_)});
  Queue({"PEXPIRETIME", name});
  OwnerCall call{.loaded_bytes = loaded_bytes};
  ASSIGN_OR_RETURN(const std::vector<node::ReplyValue> replies, Transact(call));
  if (replies.front().integer != deadline_) return PartsLost();
  for (const node::ReplyValue& reply : replies) {
    if (reply.is_error()) return RefusalOf(reply.text);
  }
  deadline_ = replies.back().integer;
  return absl::OkStatus();
}

absl::Status PartialKey::Add(node::Args words) {
  // The first part is empty. It finds a server that denies MULTI before any key exists.
  if (parts_ == 0 || is_part_full()) {
    RETURN_IF_ERROR(SendPart(name_));
  }
  QueueInPart(words);
  return absl::OkStatus();
}

absl::Status PartialKey::Complete() {
  // A hash is absent if all its fields have expired.
  if (absl::Status sent = SendPart(name_); !sent.ok() || deadline_ == kAbsent) return sent;
  QueueInPart({"RENAME", name_, complete_name_});
  return SendPart(complete_name_);
}

absl::Status PartialKey::CompleteByJoining(uint64_t loaded_bytes) {
  RETURN_IF_ERROR(SendPart(name_));
  QueueInPart({"SERVERBACKUP", "JOIN", name_, complete_name_});
  return SendPart(complete_name_, loaded_bytes);
}

absl::StatusOr<bool> PartialKey::Publish(const Publication& publication) {
  const auto& [key, replace, ttl_ms, absolute_ttl] = publication;
  OwnerCall call;
  if (deadline_ != kAbsent) {
    if (ttl_ms > 0) {
      Queue({absolute_ttl ? "PEXPIREAT" : "PEXPIRE", complete_name_, StrCat(ttl_ms)});
    } else {
      Queue({"PERSIST", complete_name_});
    }
    Queue({replace ? "RENAME" : "RENAMENX", complete_name_, key});
    Queue({"UNLINK", complete_name_});
    const absl::StatusOr<std::vector<node::ReplyValue>> replies = Transact(call);
    may_be_published_ = call.may_have_run;
    if (!replies.ok()) return replies.status();
    if (replies->front().integer != 1) return PartsLost();
    const node::ReplyValue& renamed = (*replies)[1];
    if (!renamed.is_error()) return replace || renamed.integer == 1;
    if (renamed.text != node::errors::kNoSuchKey) return RefusalOf(renamed.text);
  }
  // The value has expired. As with RESTORE, it still replaces the old one.
  if (!replace) return true;
  Queue({"UNLINK", key});
  RETURN_IF_ERROR(Transact(call).status());
  return true;
}

void PartialKey::Discard() {
  std::string request;
  node::AppendRequest(request, {"UNLINK", name_, complete_name_});
  OwnerCall call{.write = [&request](ByteSink sink) { return sink(request); }};
  call_(call).IgnoreError();
}

}  // namespace slotmesh::admin
