// Why a request to a client port has failed. Pure.
//
// The texts of error replies and of OpenSSL are classified here. A status carries the result as a
// payload, so that its message can be reworded freely.
#ifndef SLOTMESH_ADMIN_RESP_CAUSE_H_
#define SLOTMESH_ADMIN_RESP_CAUSE_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "node/resp/reply_reader.h"

namespace slotmesh::admin {

enum class Cause : uint8_t {
  kOther,  // Also the cause of a success.

  kNeverConnected,
  kHungUp,      // The node closed the connection before its first reply.
  kSinglePort,  // The request needs a member's ordinary port.

  kCertificateExpired,    // The node's.
  kCertificateUntrusted,  // The node's.
  kOwnCertificateExpired,
  kOwnCertificateMissing,
  kTlsFailed,

  // Error replies.
  kAsk,
  kBadPayload,  // RESTORE cannot load the value.
  kBulkTooLong,
  kBusy,
  kClientsFull,
  kClusterDown,
  kKeyExists,
  kLibraryOvertaken,  // Another node has made this change, and a later one has followed.
  kLoading,
  kMoved,
  kNameTaken,  // Such as that of a library or a function.
  kNoAuth,
  kNoCluster,
  kNoPassword,  // AUTH was needless.
  kNoPermission,
  kNoReplicas,
  kNoSuchKey,  // Or no such consumer group.
  kNoSuchLibrary,
  kOutOfMemory,
  kPrimaryDown,
  kReadOnly,
  kTryAgain,
  kUnblocked,
  kUnknownCommand,
  kUnknownSubcommand,
  kWrongPassword,
  kWrongType,
};

Cause CauseOfReply(std::string_view error);
Cause CauseOfTlsError(std::string_view error);
Cause CauseOf(const node::ReplyValue& reply);
Cause CauseOf(const absl::Status& status);

bool IsTlsFailure(Cause cause);
// True for an error reply after which the same request may succeed later, or on another node.
bool IsTransientError(std::string_view error);

absl::Status WithCause(absl::Status status, Cause cause);
// Attaches the error reply `error`, from which CauseOf() then derives the cause.
absl::Status WithReply(absl::Status status, const std::string& error);
// The attached error reply, or an empty text.
std::string ReplyIn(const absl::Status& status);
// FAILED_PRECONDITION with the message `prefix` + `error`, and with that error reply attached.
absl::Status RefusalOf(const std::string& error, const std::string& prefix = "");
// The same with the code UNAVAILABLE.
absl::Status TransientRefusalOf(const std::string& error, const std::string& prefix = "");

// Returns `status`, which quotes `origin`, with the cause and the reply of `origin`.
absl::Status CausedBy(const absl::Status& origin, absl::Status status);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESP_CAUSE_H_
