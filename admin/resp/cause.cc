#include "admin/resp/cause.h"

#include <algorithm>
#include <utility>

#include "absl/strings/cord.h"
#include "node/resp/errors.h"

namespace slotmesh::admin {
namespace {

constexpr char kCausePayload[] = "slotmesh/cause";
constexpr char kReplyPayload[] = "slotmesh/reply";

constexpr std::pair<std::string_view, Cause> kReplyStarts[] = {
    {"ASK ", Cause::kAsk},
    {"BUSY ", Cause::kBusy},
    {"BUSYKEY ", Cause::kKeyExists},
    {"CLUSTERDOWN ", Cause::kClusterDown},
    {"ERR Another node has done this", Cause::kLibraryOvertaken},
    {"ERR Library not found", Cause::kNoSuchLibrary},
    {"ERR Protocol error: invalid bulk length", Cause::kBulkTooLong},
    {"ERR max number of clients", Cause::kClientsFull},
    {"ERR no such key", Cause::kNoSuchKey},
    {"ERR unknown command", Cause::kUnknownCommand},
    {"ERR unknown subcommand", Cause::kUnknownSubcommand},
    {"LOADING ", Cause::kLoading},
    {"MASTERDOWN ", Cause::kPrimaryDown},
    {"MOVED ", Cause::kMoved},
    {"NOAUTH", Cause::kNoAuth},
    {"NOGROUP ", Cause::kNoSuchKey},
    {"NOPERM", Cause::kNoPermission},
    {"NOREPLICAS ", Cause::kNoReplicas},
    {"OOM ", Cause::kOutOfMemory},
    {"READONLY ", Cause::kReadOnly},
    {"TRYAGAIN ", Cause::kTryAgain},
    {"UNBLOCKED ", Cause::kUnblocked},
    {"WRONGPASS", Cause::kWrongPassword},
    {"WRONGTYPE ", Cause::kWrongType},
    {node::errors::kBadDataFormat, Cause::kBadPayload},
    {node::errors::kBadPayload, Cause::kBadPayload},
};

// Redis gives these errors no code and no fixed start.
constexpr std::pair<std::string_view, Cause> kReplyPhrases[] = {
    {"already exists", Cause::kNameTaken},
    {"cluster support disabled", Cause::kNoCluster},
    {"without any password configured", Cause::kNoPassword},
};

// The first match decides. The last two are alerts that the node has sent.
constexpr std::pair<std::string_view, Cause> kTlsPhrases[] = {
    {"certificate has expired", Cause::kCertificateExpired},
    {"certificate verify failed", Cause::kCertificateUntrusted},
    {"certificate expired", Cause::kOwnCertificateExpired},
    {"certificate required", Cause::kOwnCertificateMissing},
};

}  // namespace

Cause CauseOfReply(std::string_view error) {
  for (const auto& [start, cause] : kReplyStarts) {
    if (error.starts_with(start)) return cause;
  }
  for (const auto& [phrase, cause] : kReplyPhrases) {
    if (error.contains(phrase)) return cause;
  }
  return Cause::kOther;
}

Cause CauseOfTlsError(std::string_view error) {
  for (const auto& [phrase, cause] : kTlsPhrases) {
    if (error.contains(phrase)) return cause;
  }
  return Cause::kTlsFailed;
}

Cause CauseOf(const node::ReplyValue& reply) {
  return reply.is_error() ? CauseOfReply(reply.text) : Cause::kOther;
}

Cause CauseOf(const absl::Status& status) {
  const auto cause = status.GetPayload(kCausePayload);
  return cause.has_value() ? static_cast<Cause>((*cause)[0]) : CauseOfReply(ReplyIn(status));
}

bool IsTlsFailure(Cause cause) {
  return cause >= Cause::kCertificateExpired && cause <= Cause::kTlsFailed;
}

bool IsTransientError(std::string_view error) {
  using enum Cause;
  constexpr Cause kTransient[] = {kAsk,   kBusy,       kClientsFull, kClusterDown, kLoading,
                                  kMoved, kNoReplicas, kPrimaryDown, kReadOnly,    kTryAgain};
  return std::ranges::contains(kTransient, CauseOfReply(error));
}

absl::Status WithCause(absl::Status status, Cause cause) {
  status.SetPayload(kCausePayload, absl::Cord(std::string(1, static_cast<char>(cause))));
  return status;
}

absl::Status WithReply(absl::Status status, const std::string& error) {
  status.SetPayload(kReplyPayload, absl::Cord(error));
  return status;
}

std::string ReplyIn(const absl::Status& status) {
  return std::string(status.GetPayload(kReplyPayload).value_or(absl::Cord()));
}

absl::Status RefusalOf(const std::string& error, const std::string& prefix) {
  return WithReply(absl::FailedPreconditionError(prefix + error), error);
}

absl::Status TransientRefusalOf(const std::string& error, const std::string& prefix) {
  return WithReply(absl::UnavailableError(prefix + error), error);
}

absl::Status CausedBy(const absl::Status& origin, absl::Status status) {
  for (const char* name : {kCausePayload, kReplyPayload}) {
    if (const auto payload = origin.GetPayload(name)) status.SetPayload(name, *payload);
  }
  return status;
}

}  // namespace slotmesh::admin
