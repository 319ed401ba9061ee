// Detects that a node does not join because it has another secret than this member.
//
// A member with an agreed secret first gives it to the node, so only a lasting refusal counts then.
// A join within kIntervalNanos costs no call. No I/O and no clock. Thread-compatible.
#ifndef SLOTMESH_NODE_MEMBER_SECRET_PROBE_H_
#define SLOTMESH_NODE_MEMBER_SECRET_PROBE_H_

#include <cstdint>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"

namespace slotmesh::node {

class SecretProbe {
 public:
  static constexpr int64_t kIntervalNanos = 1'000'000'000;
  static constexpr int kRefusalsOfAgreedSecret = 5;

  // `configured` is true if this member has a cluster-secret. Times are monotonic.
  SecretProbe(bool configured, int64_t now_ns)
      : refusals_left_(configured ? 1 : kRefusalsOfAgreedSecret),
        call_at_ns_(now_ns + kIntervalNanos) {}

  // Runs `call`, any request to the node's bus, if it is due. UNAUTHENTICATED ends the join.
  absl::Status Step(int64_t now_ns, absl::FunctionRef<absl::Status()> call);

 private:
  int refusals_left_;
  int64_t call_at_ns_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_SECRET_PROBE_H_
