#include "node/cluster/serving/outage_log.h"

#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::node {

OutageLog::Output OutageLog::Step(const Input& input) {
  Output out;
  if (input.preparing && !was_ok_) return out;
  StepLease(input, &out);
  StepState(input, &out);
  return out;
}

// The lines begin as Valkey's do, because alerts search for them.
void OutageLog::StepState(const Input& input, Output* out) {
  if (input.down_reason.empty()) {
    if (!logged_reason_.empty()) {
      out->notice =
          StrCat("Cluster state changed: ok, after ", input.now_ms - *down_since_ms_, " ms");
    } else if (!was_ok_) {
      out->notice = "Cluster state changed: ok";
    }
    was_ok_ = true;
    down_since_ms_.reset();
    logged_reason_.clear();
    return;
  }
  if (!down_since_ms_.has_value()) down_since_ms_ = input.now_ms;
  const bool first = logged_reason_.empty();
  const bool due = first ? was_ok_ || input.now_ms - *down_since_ms_ >= kStartMillis
                         : input.now_ms - logged_ms_ >= kNextReasonMillis;
  if (!due || input.down_reason == logged_reason_) return;
  logged_reason_ = input.down_reason;
  logged_ms_ = input.now_ms;
  out->warning = StrCat(first ? "Cluster state changed: fail" : "Cluster state is still fail",
                        ", because ", input.down_reason);
}

// While cluster_state is fail, its lines cover the lease too.
void OutageLog::StepLease(const Input& input, Output* out) {
  if (!input.lacks_lease || !input.down_reason.empty()) {
    if (std::exchange(lease_logged_, false) && input.down_reason.empty()) {
      out->notice = StrCat("This node no longer refuses writes for lack of a lease, after ",
                           input.now_ms - *no_lease_since_ms_, " ms");
    }
    no_lease_since_ms_.reset();
    return;
  }
  if (!no_lease_since_ms_.has_value()) no_lease_since_ms_ = input.now_ms;
  if (lease_logged_ || input.now_ms - *no_lease_since_ms_ < kLeaseMillis) return;
  lease_logged_ = true;
  out->warning = "This primary refuses writes, because it has no lease from the ledger's leader";
}

}  // namespace slotmesh::node
