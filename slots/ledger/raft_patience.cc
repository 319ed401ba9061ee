#include "slots/ledger/raft_patience.h"

#include <algorithm>

namespace slotmesh::ledger {
namespace {

// A leadership that lasts this many timeouts was no failed election.
constexpr int kCalmTimeouts = 8;
// Heartbeats are at most half of the election timeout apart. This share of it is a delay.
constexpr double kDelayShare = 0.8;

}  // namespace

void RaftPatience::OnNewTerm() {
  quick_elections_ = std::min(quick_elections_ + 1, kQuickElections + kPatienceMax);
  calm_since_.reset();
}

void RaftPatience::OnCalm(absl::Time now) {
  if (!calm_since_.has_value()) calm_since_ = now;
  if (quick_elections_ == 0 || now - *calm_since_ < kCalmTimeouts * Timeout(now)) return;
  --quick_elections_;
  calm_since_ = now;
}

void RaftPatience::OnDelay(absl::Time now, absl::Duration silence) {
  // No patience would outlast a longer silence, so it would only delay the election that follows.
  if (silence < kDelayShare * election_ || silence > 2 * kDelayedTimeoutsMax * election_) return;
  delayed_ = std::clamp(2 * silence, DelayedTimeout(now), kDelayedTimeoutsMax * election_);
  delayed_until_ = now + kDelayLastsTimeouts * election_;
}

absl::Duration RaftPatience::Timeout(absl::Time now) const {
  const int doublings = std::max(quick_elections_ - kQuickElections, 0);
  return std::max(election_ * (1 << doublings), DelayedTimeout(now));
}

}  // namespace slotmesh::ledger
