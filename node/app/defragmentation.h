// Active defragmentation (activedefrag): when pages hold much that is free, moves what is in use
// closer together, so that pages can be given back.
//
// DefragPolicy decides when a round over all keys begins. The round runs in slices, between which
// clients are served. Between rounds, a tick only compares the gauge's last reading.
//
// Engine thread only; borrows all.
#ifndef SLOTMESH_NODE_APP_DEFRAGMENTATION_H_
#define SLOTMESH_NODE_APP_DEFRAGMENTATION_H_

#include <cstdint>
#include <functional>
#include <utility>

#include "boost/asio/io_context.hpp"
#include "boost/asio/steady_timer.hpp"
#include "modules/defragmenter.h"
#include "node/app/defrag_policy.h"
#include "node/engine/engine.h"
#include "node/engine/slice_budget.h"
#include "node/keyspace/relocator.h"
#include "node/stats/allocator_mover.h"
#include "node/stats/memory.h"

namespace slotmesh::node {

class Defragmentation {
 public:
  // A slice ends with the piece that takes it past active-defrag-cycle-us, or past this.
  static constexpr int64_t kSliceMicrosMax = 500;

  // A round waits while `must_wait` returns true.
  Defragmentation(boost::asio::io_context& io, Engine& engine, AllocatorGauge& gauge,
                  modules::Defragmenter& modules, std::function<bool()> must_wait)
      : engine_(engine),
        gauge_(gauge),
        modules_(modules),
        must_wait_(std::move(must_wait)),
        timer_(io),
        relocator_(engine.keyspace) {}

  // At each tick of the engine's timer.
  void Tick();

 private:
  void BeginRound();
  void Arm(int64_t micros);
  void Slice();
  // True at the end of the round.
  bool Work(int64_t deadline);
  void EndRound();

  Engine& engine_;
  AllocatorGauge& gauge_;
  modules::Defragmenter& modules_;
  const std::function<bool()> must_wait_;
  boost::asio::steady_timer timer_;
  SliceBudget budget_{/*wait_per_work=*/20};
  AllocatorMover mover_;
  Relocator relocator_;
  DefragPolicy policy_;
  ActiveDefrag mode_ = ActiveDefrag::kNo;  // Of the running round.
  bool keys_done_ = false;                 // In this round; what modules keep besides keys follows.
  int64_t worked_micros_ = 0;  // The slices of the running round, and the rests between them.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_DEFRAGMENTATION_H_
