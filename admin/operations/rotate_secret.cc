#include "admin/operations/rotate_secret.h"

#include "admin/diagnosis/finding.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

absl::Status RotateSecret(ConfigControl& control, std::string secret, bool keep_old) {
  using Kind = node::SharedEdit::Kind;
  for (const Kind step : {Kind::kAcceptSecret, Kind::kProveSecret, Kind::kRetireSecret}) {
    if (step == Kind::kRetireSecret && keep_old) break;
    ASSIGN_OR_RETURN(const node::SharedOutcome outcome,
                     control.Change({{.kind = step, .value = secret}}));
    if (!outcome.pending.empty()) {
      return absl::FailedPreconditionError(
          StrCat("the rotation is unfinished, because it lacks the confirmation of ",
                 ListOfNames(outcome.pending),
                 ". Run the same command again when all members answer, or remove a lost one"));
    }
    secret = outcome.secret;
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
