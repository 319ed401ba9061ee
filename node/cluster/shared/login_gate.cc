#include "node/cluster/shared/login_gate.h"

namespace slotmesh::node {

LoginRules LoginGate::Step(const Input& input) {
  const ConfigState& config = input.config;
  const bool provisional = config.as_of.log != caught_up_with_;
  if (input.has_map && !config.behind) {
    caught_up_with_ = config.as_of.log;
    if (input.formed || !config.decided.is_zero()) notified_ = false;
  }
  if (!config.missing && !config.awaited) {
    lock_at_ns_ = INT64_MAX;
  } else if (lock_at_ns_ == INT64_MAX) {
    lock_at_ns_ = input.now_ns + kGraceNanos;
  }
  return {.locked = notified_ || input.now_ns >= lock_at_ns_, .provisional = provisional};
}

}  // namespace slotmesh::node
