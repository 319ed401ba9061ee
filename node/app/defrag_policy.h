// Decides when a round of defragmentation is worth its time, and what share of the time it gets.
//
// Waste is the free space in pages that hold something. With `activedefrag yes`, the directives
// `active-defrag-*` set the thresholds. With `auto`, the constants below do. Some waste cannot be
// moved, so rounds that do not reduce it are followed by ever longer pauses.
//
// Thread-compatible. Times are monotonic.
#ifndef SLOTMESH_NODE_APP_DEFRAG_POLICY_H_
#define SLOTMESH_NODE_APP_DEFRAG_POLICY_H_

#include <cstdint>

#include "node/config/config.h"
#include "node/stats/memory.h"

namespace slotmesh::node {

class DefragPolicy {
 public:
  // With `auto`, a round begins at this waste, in bytes and in percent of the used memory.
  static constexpr uint64_t kAutoWasteBytes = 16 << 20;
  static constexpr uint64_t kAutoWastePercent = 20;
  // Further rounds follow until the waste is below the thresholds divided by this.
  static constexpr uint64_t kAutoHysteresis = 4;
  // The timer and the thread that returns pages take up to one more percent.
  static constexpr int64_t kAutoTimePercent = 4;
  // The first pause lasts this multiple of its round.
  static constexpr int64_t kPauseRounds = 20;
  static constexpr int64_t kPauseMillisMax = 3'600'000;

  // Returns the share of the engine's time in percent. It is 0 unless a round runs, which may
  // begin with this call. A round runs until EndRound(), or until the mode is `no`.
  int64_t Step(const Config& config, const MemoryUse& use, int64_t now_ms);
  // `worked_ms` leaves out the time for which the round has waited for a snapshot.
  void EndRound(const MemoryUse& use, int64_t now_ms, int64_t worked_ms);

 private:
  int64_t WantedPercent(const Config& config, const MemoryUse& use) const;

  ActiveDefrag mode_ = ActiveDefrag::kNo;
  bool running_ = false;
  bool continues_ = false;    // The last round has reduced the waste, and has just ended.
  int fruitless_rounds_ = 0;  // In a row.
  uint64_t waste_at_begin_ = 0;
  int64_t pause_ends_ms_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_DEFRAG_POLICY_H_
