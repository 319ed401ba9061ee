// How long a Raft server waits for its leader, or for a majority (SAFETY 48).
//
// On overloaded hosts, answers take longer than the election timeout. Each election would then add
// load and disturb the next one. So the timeout grows after delays, and after elections in quick
// succession. Leases do not depend on it.
//
// Thread-compatible. No I/O and no clock.
#ifndef SLOTMESH_SLOTS_LEDGER_RAFT_PATIENCE_H_
#define SLOTMESH_SLOTS_LEDGER_RAFT_PATIENCE_H_

#include <optional>

#include "absl/time/time.h"

namespace slotmesh::ledger {

// Elections in quick succession that are taken for bad luck. Each further one doubles the election
// timeout, up to 2^kPatienceMax times.
inline constexpr int kQuickElections = 2;
inline constexpr int kPatienceMax = 5;

class RaftPatience {
 public:
  // Delays alone stretch the timeout so little that an election still ends before the leases do.
  static constexpr int kDelayedTimeoutsMax = 3;
  static constexpr int kDelayLastsTimeouts = 30;

  explicit RaftPatience(absl::Duration election) : election_(election) {}

  void OnNewTerm();
  // The leader is giving up its vote, so its term ends by plan and not because of overload.
  void OnLeaderLeaving() { quick_elections_ = 0; }
  // A leader is heard, or a majority answers this one. Long calm undoes one doubling.
  void OnCalm(absl::Time now);
  // This server has heard nothing for `silence`, and no failure was the cause.
  void OnDelay(absl::Time now, absl::Duration silence);

  absl::Duration Timeout(absl::Time now) const;
  // The timeout as only the recent delays stretch it.
  absl::Duration DelayedTimeout(absl::Time now) const {
    return now < delayed_until_ ? delayed_ : election_;
  }

 private:
  absl::Duration election_;
  int quick_elections_ = 0;  // New terms, less what calm took off.
  // Since the leader was first heard in this term, or since calm last counted. The election itself
  // is no calm, however long the disks make it.
  std::optional<absl::Time> calm_since_;
  absl::Duration delayed_;
  absl::Time delayed_until_ = absl::InfinitePast();
};

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_RAFT_PATIENCE_H_
