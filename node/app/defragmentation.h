// Active defragmentation (activedefrag): when pages hold much that is free, moves what is in use
// closer together, so that pages can be given back.
//
// Once a second the allocator is asked how much that is; from active-defrag-threshold-lower and
// active-defrag-ignore-bytes on a round over all keys begins, in slices between which clients are
// served: the more is free, the larger their share of the time. One follows another as long as that
// helps. While files are loaded or a snapshot is taken the round waits. Off, it costs a branch per
// tick.
//
// Engine thread only; borrows all.
#ifndef SLOTMESH_NODE_APP_DEFRAGMENTATION_H_
#define SLOTMESH_NODE_APP_DEFRAGMENTATION_H_

#include <cstdint>

#include "boost/asio/io_context.hpp"
#include "boost/asio/steady_timer.hpp"
#include "modules/defragmenter.h"
#include "node/engine/engine.h"
#include "node/engine/slice_budget.h"
#include "node/keyspace/relocator.h"
#include "node/stats/allocator_mover.h"
#include "node/stats/memory.h"

namespace slotmesh::node {

// The share of the time, in percent, that moving values is worth; 0: none.
int64_t DefragmentationPercent(const Config& config, const MemoryUse& use);

class Defragmentation {
 public:
  // A slice ends with the piece that takes it past active-defrag-cycle-us, or past this.
  static constexpr int64_t kSliceMicrosMax = 500;
  static constexpr int64_t kLookMillis = 1000;
  // A round that moved less than one allocation in kFruitful is followed by a pause of this many
  // times its length, and then by a round at active-defrag-cycle-min.
  static constexpr uint64_t kFruitful = 100;
  static constexpr int64_t kPauseRounds = 20;

  Defragmentation(boost::asio::io_context& io, Engine& engine, modules::Defragmenter& modules)
      : engine_(engine), modules_(modules), timer_(io), relocator_(engine.keyspace) {}

  // At each tick of the engine's timer.
  void Tick();

 private:
  // Begins a round, or sets the pace of the one that is under way, by what is free now.
  void Look();
  void Arm(int64_t micros);
  void Slice();
  // True at the end of the round.
  bool Work(int64_t deadline);
  void EndRound();

  Engine& engine_;
  modules::Defragmenter& modules_;
  boost::asio::steady_timer timer_;
  SliceBudget budget_{/*wait_per_work=*/20};
  AllocatorMover mover_;
  Relocator relocator_;
  bool fruitless_ = false;  // The last round moved too little; see kFruitful.
  bool keys_done_ = false;  // In this round; what modules keep besides keys follows.
  int64_t next_look_ms_ = 0;
  uint64_t moved_before_ = 0;  // The round.
  uint64_t stayed_before_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_DEFRAGMENTATION_H_
