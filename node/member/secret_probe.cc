#include "node/member/secret_probe.h"

#include "slots/base/strings.h"

namespace slotmesh::node {

absl::Status SecretProbe::Step(int64_t now_ns, absl::FunctionRef<absl::Status()> call) {
  if (now_ns < call_at_ns_) return absl::OkStatus();
  const absl::Status answer = call();
  const bool refused = absl::IsUnauthenticated(answer);
  call_at_ns_ = refused ? now_ns + kIntervalNanos : INT64_MAX;
  if (!refused || --refusals_left_ > 0) return absl::OkStatus();
  return absl::UnauthenticatedError(
      StrCat("the node has another secret than the cluster, or a wrong clock (", answer.message(),
             "). Start it with the cluster-secret that is in force, which a rotation changes"));
}

}  // namespace slotmesh::node
