#include "node/cluster/link/decision_status.h"

#include "absl/strings/cord.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

absl::Status NoMajorityError(std::string_view message) {
  return WithStatusCode(absl::StatusCode::kUnavailable,
                        WireStatus(StrCat("CLUSTERDOWN ", message)));
}

absl::Status WithStatusCode(absl::StatusCode code, const absl::Status& status) {
  absl::Status result(code, status.message());
  status.ForEachPayload(
      [&](absl::string_view url, const absl::Cord& payload) { result.SetPayload(url, payload); });
  return result;
}

}  // namespace slotmesh::node
