// Decides whether a member fetches a newer view at once, or waits for further changes.
//
// Each new view costs each member work for all members. So while the map of a large cluster keeps
// changing, a member pauses between its pulls, for at most half a node timeout. The leader delivers
// urgent changes to those whom they concern (ledger_delivery.cc).
//
// Thread-compatible. No I/O and no clock.
#ifndef SLOTMESH_SLOTS_LEDGER_PULL_PACER_H_
#define SLOTMESH_SLOTS_LEDGER_PULL_PACER_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "absl/time/time.h"
#include "slots/cluster_size.h"
#include "slots/slot_map.h"

namespace slotmesh::ledger {

class PullPacer {
 public:
  static constexpr int kPullsInARow = 3;
  static constexpr absl::Duration kPausePerMember = absl::Milliseconds(25);

  explicit PullPacer(absl::Duration node_timeout) : node_timeout_(node_timeout) {}

  // The proposer may be waiting for what follows from its change.
  void OnProposed(absl::Time now) { unpaced_until_ = now + node_timeout_ / 10; }

  // A version that is heard twice has stopped changing, and is always admitted.
  bool Admit(absl::Time now, const slots::MapVersion& heard, size_t members) {
    const bool rests = std::exchange(heard_, heard) == heard;
    if (!slots::IsLargeCluster(members) || rests || now < unpaced_until_) return true;
    if (now < next_) return false;
    const absl::Duration pause =
        std::min(kPausePerMember * static_cast<int64_t>(members), node_timeout_ / 2);
    next_ = std::max(next_, now - (kPullsInARow - 1) * pause) + pause;
    return true;
  }

 private:
  const absl::Duration node_timeout_;
  slots::MapVersion heard_;
  absl::Time next_ = absl::InfinitePast();
  absl::Time unpaced_until_ = absl::InfinitePast();
};

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_PULL_PACER_H_
