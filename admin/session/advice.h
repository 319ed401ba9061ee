// Attaches the user's next step to an error. The command line prints it below the error's message.
#ifndef SLOTMESH_ADMIN_SESSION_ADVICE_H_
#define SLOTMESH_ADMIN_SESSION_ADVICE_H_

#include <string>

#include "absl/status/status.h"
#include "absl/strings/cord.h"

namespace slotmesh::admin {

inline constexpr char kAdvicePayload[] = "slotmesh/advice";

inline absl::Status WithAdvice(absl::Status status, const std::string& advice) {
  status.SetPayload(kAdvicePayload, absl::Cord(advice));
  return status;
}

// Empty if the error has no advice.
inline std::string AdviceOf(const absl::Status& status) {
  return std::string(status.GetPayload(kAdvicePayload).value_or(absl::Cord()));
}

// True if the error means that a node did not answer.
inline bool IsUnreachable(const absl::Status& status) {
  return absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status);
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SESSION_ADVICE_H_
