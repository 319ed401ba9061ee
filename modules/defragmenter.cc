#include "modules/defragmenter.h"

#include <algorithm>

#include "modules/process.h"
#include "modules/string.h"

namespace slotmesh::modules {

Defragmenter::Functions& Defragmenter::Of(const Module& module) {
  const auto found = std::find_if(functions_.begin(), functions_.end(),
                                  [&](const Functions& one) { return one.module == &module; });
  if (found != functions_.end()) return *found;
  return functions_.emplace_back(Functions{.module = &module});
}

void Defragmenter::Register(const Module& module, RedisModuleDefragFunc function) {
  Of(module).all = function;
}

void Defragmenter::RegisterEnds(const Module& module, RedisModuleDefragFunc start,
                                RedisModuleDefragFunc end) {
  Functions& functions = Of(module);
  functions.start = start;
  functions.end = end;
}

void Defragmenter::Forget(Module& module) {
  std::erase_if(functions_, [&](const Functions& one) { return one.module == &module; });
}

void Defragmenter::OnRound(bool begin, node::MemoryMover& mover) {
  for (Functions& functions : functions_) {
    functions.steps = begin && functions.step != nullptr;
    functions.cursor = 0;
  }
  if (begin) return CallAll(&Functions::start, mover);
  CallAll(&Functions::all, mover);
  CallAll(&Functions::end, mover);
}

bool Defragmenter::Step(node::MemoryMover& mover) {
  for (Functions& functions : functions_) {
    if (!functions.steps) continue;
    const int64_t now_ns = TheModules().engine().clock.MonotonicNanos();
    RedisModuleDefragCtx ctx{.mover = mover,
                             .deadline_ns = now_ns + RedisModuleDefragCtx::kCallNanos,
                             .cursor = &functions.cursor};
    functions.steps = functions.step(&ctx) != 0;
    return false;
  }
  return true;
}

void Defragmenter::CallAll(RedisModuleDefragFunc Functions::*function, node::MemoryMover& mover) {
  for (const Functions& functions : functions_) {
    if (functions.*function == nullptr) continue;
    RedisModuleDefragCtx ctx{.mover = mover};
    (functions.*function)(&ctx);
  }
}

}  // namespace slotmesh::modules

bool RedisModuleDefragCtx::ShouldStop() const {
  return deadline_ns != 0 &&
         slotmesh::modules::TheModules().engine().clock.MonotonicNanos() >= deadline_ns;
}

// Values with more effort than active-defrag-max-scan-fields get calls of their own, with a cursor,
// until they are done.
slotmesh::node::Object* RedisModuleType::Relocate(Object* object,
                                                  slotmesh::node::MemoryMover& mover,
                                                  slotmesh::node::RelocationPlace* place,
                                                  const KeyPlace& key) const {
  const slotmesh::node::Engine& engine = slotmesh::modules::TheModules().engine();
  place->done = engine.config.activedefrag != slotmesh::node::ActiveDefrag::kYes;
  if (place->done) return object;
  auto* value = mover.Move(static_cast<slotmesh::modules::ModuleValue*>(object));
  place->done = methods.defrag == nullptr;
  if (place->done) return value;
  const bool is_big = FreeEffortAt(*value, key) >
                      static_cast<uint64_t>(engine.config.active_defrag_max_scan_fields);
  if (is_big && place->further++ == 0) return value;
  unsigned long cursor = place->next;
  RedisModuleDefragCtx ctx{
      .mover = mover,
      .deadline_ns = is_big ? engine.clock.MonotonicNanos() + RedisModuleDefragCtx::kCallNanos : 0,
      .cursor = is_big ? &cursor : nullptr,
      .name = slotmesh::modules::LazyName(key.key),
      .database = key.database};
  place->done = methods.defrag(&ctx, ctx.name.get(), &value->value) == 0 || !is_big;
  place->next = cursor;
  return value;
}
