// What modules do when memory is defragmented (activedefrag): their functions, at the begin and the
// end of each round. Their values come with their keys, through RedisModuleType::Relocate. Engine
// thread only.
#ifndef SLOTMESH_MODULES_DEFRAGMENTER_H_
#define SLOTMESH_MODULES_DEFRAGMENTER_H_

#include <cstdint>
#include <vector>

#include "modules/data_type.h"
#include "modules/modules.h"
#include "modules/sdk/abi.h"
#include "modules/sdk/abi_redis.h"
#include "node/data/memory_mover.h"

namespace slotmesh::modules {

class Defragmenter : public ModulePart {
 public:
  void Register(const Module& module, RedisModuleDefragFunc function);
  void RegisterStep(const Module& module, RedisModuleDefragFunc2 step) { Of(module).step = step; }
  void RegisterEnds(const Module& module, RedisModuleDefragFunc start, RedisModuleDefragFunc end);

  void OnRound(bool begin, node::MemoryMover& mover);
  // After the keys of a round: one short call of a module's step function. True when all are done.
  bool Step(node::MemoryMover& mover);

  void Forget(Module& module) override;

 private:
  struct Functions {
    const Module* module = nullptr;
    RedisModuleDefragFunc all = nullptr;
    RedisModuleDefragFunc start = nullptr;
    RedisModuleDefragFunc end = nullptr;
    RedisModuleDefragFunc2 step = nullptr;
    bool steps = false;  // `step` has work left in this round.
    unsigned long cursor = 0;
  };

  Functions& Of(const Module& module);
  void CallAll(RedisModuleDefragFunc Functions::*function, node::MemoryMover& mover);

  std::vector<Functions> functions_;
};

}  // namespace slotmesh::modules

struct RedisModuleDefragCtx {
  static constexpr int64_t kCallNanos = 300'000;

  bool ShouldStop() const;

  slotmesh::node::MemoryMover& mover;
  int64_t deadline_ns = 0;  // Monotonic; 0: there is none.
  unsigned long* cursor = nullptr;
  slotmesh::modules::LazyName name{std::string_view()};
  int database = -1;
};

#endif  // SLOTMESH_MODULES_DEFRAGMENTER_H_
