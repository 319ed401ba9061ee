#include "admin/writer/owner_link.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "admin/resp/cause.h"
#include "admin/resp/layout.h"
#include "admin/writer/payload_forms.h"
#include "node/resp/numbers.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr const char* kWaitMillis = "250";  // Below any timeout of the connection.
constexpr uint64_t kSlowestLoadBytesPerSecond = 4 << 20;
// EXEC puts this before an error that has arisen since the commands were queued.
constexpr std::string_view kExecRefused = "EXECABORT Transaction discarded because of: ";

// The reply says whether the server would take a write to `key`.
absl::StatusOr<node::ReplyValue> AskEmptyWrite(RespClient& client, const std::string& key) {
  return client.Ask({"SETRANGE", key, "0", ""});
}

absl::StatusOr<node::ReplyValue> CountReplicas(RespClient& probe) {
  return probe.Ask({"WAIT", "0", "0"});
}

bool SaysKeyExists(const node::ReplyValue& reply, WriteAction action) {
  if (reply.is_error()) return CauseOf(reply) == Cause::kKeyExists;
  if (action == WriteAction::kAdd) return reply.is_null();
  return action == WriteAction::kLookUp && reply.integer > 0;
}

}  // namespace

absl::Status SelectOnTarget(RespClient& client, int database, const WriteTarget& target) {
  const absl::StatusOr<node::ReplyValue> reply = client.Ask({"SELECT", absl::StrCat(database)});
  if (!reply.ok() || !reply->is_error()) return reply.status();
  if (IsTransientError(reply->text)) return TransientRefusalOf(reply->text);
  if (CauseOf(*reply) == Cause::kNoPermission) return RefusalOf(reply->text, target.name + ": ");
  return absl::FailedPreconditionError(absl::StrCat(
      target.name, " has no database ", database, " (", reply->text, "). ",
      target.clustered
          ? "Raise cluster-databases. To fill whole databases, give a single port as --node"
          : "Raise its directive databases"));
}

OwnerLink::OwnerLink(WriteTarget target, HostPort address, RespClient client, RespClient probe,
                     std::function<absl::Time()> now)
    : target_(std::move(target)),
      address_(std::move(address)),
      now_(std::move(now)),
      client_(std::make_unique<RespClient>(std::move(client))),
      probe_(std::make_unique<RespClient>(std::move(probe))) {}

// SELECT is not pipelined, because the writes behind a refused one would reach another database.
absl::Status OwnerLink::Enter(const KeyState& state, WriteAction action) {
  if (database_ != state.database) {
    for (RespClient* client : {client_.get(), probe_.get()}) {
      RETURN_IF_ERROR(SelectOnTarget(*client, state.database, target_));
    }
    database_ = state.database;
    // Behind a single port, each database may be on another shard.
    prepared_ = false;
  }
  if (std::exchange(lacks_copies_, false)) {
    // The primary has the shard's only copy, so its own acknowledgement must do.
    ASSIGN_OR_RETURN(const auto reply, client_->Ask({"CLIENT", "WRITE-SAFETY", "async"}));
    if (reply.is_error() && !IsTransientError(reply.text)) {
      return RefusalOf(reply.text, target_.name + " says: ");
    }
  }
  if (action == WriteAction::kLookUp || std::exchange(prepared_, true)) return absl::OkStatus();
  if (!target_.clustered) {
    RETURN_IF_ERROR(AwaitCopies(state.key));
  }
  // This precedes the writes, because a relayed connection's first request counts as a write.
  const absl::StatusOr<node::ReplyValue> replicas = CountReplicas(*probe_);
  confirmation_ = Confirmation(/*has_replica=*/replicas.ok() && replicas->integer > 0);
  return replicas.status();
}

// The single port holds a synced write for two node timeouts before it replies NOREPLICAS, and
// reads nothing more meanwhile. A batch would time out, so one small write waits in its place.
absl::Status OwnerLink::AwaitCopies(const std::string& key) {
  absl::StatusOr<bool> lacks = LacksCopies(key);
  if (!lacks.ok() || !*lacks) return lacks.status();
  const auto async = client_->Ask({"CLIENT", "WRITE-SAFETY", "async"});
  lacks = async.ok() ? LacksCopies(key) : async.status();
  if (!lacks.ok() || !*lacks) return lacks.status();
  return absl::FailedPreconditionError(
      absl::StrCat("the shard of database ", database_,
                   " has too few replicas to accept writes (NOREPLICAS). Start its replicas, or "
                   "lower min-in-sync or min-replicas-to-write"));
}

absl::StatusOr<bool> OwnerLink::LacksCopies(const std::string& key) {
  const absl::Time end = now_() + kWritePatience;
  absl::StatusOr<node::ReplyValue> reply = AskEmptyWrite(*client_, key);
  while (absl::IsDeadlineExceeded(reply.status()) && now_() < end) reply = client_->Next();
  if (reply.ok()) return CauseOf(*reply) == Cause::kNoReplicas;
  if (!absl::IsDeadlineExceeded(reply.status())) return reply.status();
  return absl::UnavailableError(
      absl::StrCat("the shard of database ", database_,
                   " has no primary, or fewer live nodes than min-in-sync"));
}

// The owner works on the first requests while this thread encodes the next ones.
absl::Status OwnerLink::Send(BatchEncoder::Keys keys, WriteAction action) {
  BatchEncoder encoder(keys, action);
  for (std::string part; encoder.NextPart(&part);) {
    if (!client_->Send(part).ok()) return absl::UnavailableError("a connection broke");
  }
  unanswered_ = encoder.requests();
  return absl::OkStatus();
}

absl::StatusOr<bool> OwnerLink::Judge(const node::ReplyValue& reply, PendingKey& key,
                                      const WriteOptions& options) const {
  KeyState& state = *key.state;
  const bool bad_payload = CauseOf(reply) == Cause::kBadPayload;
  if (SaysKeyExists(reply, options.action)) {
    if (key.may_be_written) return true;
    options.existing->push_back(state.key);
  } else if (!reply.is_error()) {
    if (options.action != WriteAction::kLookUp) return true;
  } else if (bad_payload && RewriteHashForRedis(&state.payload)) {
    return false;
  } else if (bad_payload && options.unreadable != nullptr) {
    options.unreadable->push_back(state.key);
  } else {
    const std::string message =
        absl::StrCat(target_.name, " refuses the key \"", absl::CHexEscape(state.key), "\"",
                     target_.clustered ? " on " + ToText(address_) : "", ": ", reply.text,
                     bad_payload ? ". The value needs a newer server or a module" : "");
    return WithReply(absl::FailedPreconditionError(message), reply.text);
  }
  key.done = true;
  return false;
}

absl::Status OwnerLink::Receive(const WriteOptions& options, absl::Status* why) {
  absl::Status refused;
  std::vector<PendingKey*> written;
  for (const BatchEncoder::Keys keys : std::exchange(unanswered_, {})) {
    ASSIGN_OR_RETURN(const node::ReplyValue reply, client_->Next());
    if (keys.empty()) continue;
    const bool transient = reply.is_error() && IsTransientError(reply.text);
    if (transient) {
      *why = RefusalOf(reply.text);
      lacks_copies_ = lacks_copies_ || CauseOf(reply) == Cause::kNoReplicas;
    }
    if (keys.size() > 1) {
      // MSET replies OK, and MSETNX 1. Otherwise nothing is written, and each key is retried alone.
      const bool taken =
          !reply.is_error() && (options.action == WriteAction::kReplace || reply.integer == 1);
      for (PendingKey* key : keys) key->goes_alone = !taken;
      if (taken) written.insert(written.end(), keys.begin(), keys.end());
    } else if (transient) {
      PendingKey& key = *keys.front();
      key.importer = CauseOf(reply) == Cause::kAsk ? ServerIn(reply.text, address_) : std::nullopt;
      key.goes_alone = key.goes_alone || key.importer.has_value();
    } else {
      const absl::StatusOr<bool> taken = Judge(reply, *keys.front(), options);
      if (!taken.ok()) refused = taken.status();
      if (taken.value_or(false)) written.push_back(keys.front());
    }
  }
  if (!refused.ok() || written.empty()) return refused;
  absl::Status confirmed =
      Confirm(written.back()->state->key, written.back()->importer.has_value());
  for (PendingKey* key : written) key->done = confirmed.ok();
  return confirmed;
}

absl::StatusOr<node::ReplyValue> OwnerLink::Call(const OwnerCall& call, const std::string& key) {
  absl::Status status = call.write([this](std::string_view bytes) { return client_->Send(bytes); });
  if (absl::IsUnavailable(status)) {
    // The server may have said why it closes the connection.
    const auto last = client_->Listen(absl::ZeroDuration()).value_or(std::nullopt);
    if (last.has_value() && CauseOf(*last) == Cause::kBulkTooLong) return RefusalOf(last->text);
  }
  if (!status.ok()) return status;
  const absl::Time end = now_() + absl::Seconds(call.loaded_bytes / kSlowestLoadBytesPerSecond);
  node::ReplyValue result;
  for (size_t i = 0; i < call.requests; ++i) {
    absl::StatusOr<node::ReplyValue> reply = client_->Next();
    while (absl::IsDeadlineExceeded(reply.status()) && now_() < end) reply = client_->Next();
    if (!reply.ok()) return reply;
    if (CauseOf(*reply) == Cause::kBulkTooLong) return RefusalOf(reply->text);
    if (!result.is_error()) result = *std::move(reply);
  }
  if (result.is_error()) {
    if (result.text.starts_with(kExecRefused)) result.text.erase(0, kExecRefused.size());
    lacks_copies_ = CauseOf(result) == Cause::kNoReplicas;
  } else if (call.changes) {
    status = Confirm(key);
  }
  if (!status.ok()) return status;
  return result;
}

absl::StatusOr<RequestLimit> OwnerLink::Limit() {
  if (limit_.has_value()) return *limit_;
  constexpr const char* kBuffer = "client-query-buffer-limit";
  RequestLimit limit;
  ASSIGN_OR_RETURN(const auto reply, client_->Ask({"CONFIG", "GET", limit.directive, kBuffer}));
  if (reply.is_error() && IsTransientError(reply.text)) return TransientRefusalOf(reply.text);
  auto settings = ConfigPairs(reply);
  limit.assumed = settings.empty();
  limit.bytes = node::ParseUint64(settings[limit.directive]).value_or(limit.bytes);
  // The buffer also holds the rest of the request or transaction.
  const uint64_t buffer = node::ParseUint64(settings[kBuffer]).value_or(UINT64_MAX);
  const uint64_t room = std::max(buffer, 2 * RequestLimit::kBytesMin) - RequestLimit::kBytesMin;
  return limit_.emplace(room < limit.bytes ? RequestLimit{room, kBuffer} : limit);
}

absl::Status OwnerLink::Confirm(const std::string& key, bool asks) {
  using Step = Confirmation::Step;
  absl::StatusOr<node::ReplyValue> reply;
  for (Step step = confirmation_.Begin(now_());; step = confirmation_.OnReply(now_(), *reply)) {
    switch (step) {
      case Step::kCountReplicas:
        reply = CountReplicas(*probe_);
        break;
      case Step::kAwaitReplica:
        reply = client_->Ask({"WAIT", "1", kWaitMillis});
        break;
      case Step::kCheckOwner:
        if (asks) reply = client_->Ask({"ASKING"});
        if (reply.ok()) reply = AskEmptyWrite(*client_, key);
        break;
      case Step::kSwapConnections:
        std::swap(client_, probe_);
        prepared_ = false;
        return absl::OkStatus();
      case Step::kDone:
        return absl::OkStatus();
      case Step::kRetry:
        return TransientRefusalOf(reply->text);
    }
    if (!reply.ok()) return reply.status();
  }
}

}  // namespace slotmesh::admin
