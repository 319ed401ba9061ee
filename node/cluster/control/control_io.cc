#include "node/cluster/control/control_io.h"

#include "node/cluster/link/decision_status.h"

namespace slotmesh::node {

absl::Status StatusOfOutcome(const ledger::ApplyResult& result) {
  if (result.ok()) return absl::OkStatus();
  if (result.refusal == ledger::Refusal::kUnknownOutcome) {
    return NoMajorityError(
        "The cluster could not decide in time: no majority of the voters answers. It "
        "may still happen");
  }
  const std::string& message = result.message;
  // These refusals are temporary: the log is being created, or is joining another log.
  if (result.refusal == ledger::Refusal::kSealed || result.refusal == ledger::Refusal::kNoLog) {
    return absl::AbortedError(message);
  }
  if (result.refusal == ledger::Refusal::kUnknownLibrary ||
      result.refusal == ledger::Refusal::kUnknownDatabase) {
    return absl::NotFoundError(message);
  }
  if (result.refusal == ledger::Refusal::kDatabaseExists) return absl::AlreadyExistsError(message);
  if (result.refusal == ledger::Refusal::kTooMany) return absl::ResourceExhaustedError(message);
  return absl::FailedPreconditionError(message);
}

}  // namespace slotmesh::node
