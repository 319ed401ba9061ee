// Contexts for threads of modules' own, and the lock under which they may touch the data.
#include <cerrno>
#include <memory>

#include "modules/api/groups.h"
#include "modules/blocked_client.h"
#include "modules/context.h"
#include "modules/modules.h"
#include "modules/process.h"
#include "modules/runtime/engine_lock.h"
#include "node/journal/journal.h"

namespace slotmesh::modules {
namespace {

class ThreadPart : public ModulePart {
 public:
  explicit ThreadPart(Modules& modules)
      : lock_({.post = modules.host().post,
               .now_ns = [&clock = modules.engine().clock] { return clock.MonotonicNanos(); },
               .before_grant = [&modules] { modules.host().dispatcher.BeginTurn(); },
               .after_grant = [&modules] { modules.host().dispatcher.ServeReadyKeys(); },
               // What is replicated during one hold of the lock is one unit.
               .on_acquired =
                   [&modules] {
                     modules.CountOwnWork(1);
                     modules.engine().journal.BeginUnit();
                   },
               .before_release =
                   [&modules] {
                     modules.TouchKeyspace();
                     modules.RunUnitEnd();
                     modules.engine().journal.EndUnit();
                     modules.CountOwnWork(-1);
                   }}) {}

  void Forget(Module&) override {}

  EngineLock& lock() { return lock_; }

 private:
  EngineLock lock_;
};

// From any thread, as all functions here but GetDetachedThreadSafeContext.
RedisModuleCtx* GetThreadSafeContext(RedisModuleBlockedClient* blocked) noexcept {
  Module* module = blocked == nullptr ? nullptr : &blocked->module;
  node::Client* replies = blocked == nullptr ? nullptr : &blocked->replies;
  auto* ctx = new RedisModuleCtx(TheModules(), module, RedisModuleCtx::Kind::kThreadSafe, replies);
  ctx->blocked_client = blocked;
  return ctx;
}

RedisModuleCtx* GetDetachedThreadSafeContext(RedisModuleCtx* ctx) noexcept {
  return new RedisModuleCtx(ctx->modules, ctx->module, RedisModuleCtx::Kind::kThreadSafe, nullptr);
}

void FreeThreadSafeContext(RedisModuleCtx* ctx) noexcept { delete ctx; }

void ThreadSafeContextLock(RedisModuleCtx*) noexcept { TheModules().engine_lock().Lock(); }

int ThreadSafeContextTryLock(RedisModuleCtx*) noexcept {
  if (TheModules().engine_lock().TryLock()) return REDISMODULE_OK;
  errno = EBUSY;
  return REDISMODULE_ERR;
}

void ThreadSafeContextUnlock(RedisModuleCtx*) noexcept { TheModules().engine_lock().Unlock(); }

const ApiEntry kThreadFunctions[] = {
    {"GetThreadSafeContext", &GetThreadSafeContext},
    {"GetDetachedThreadSafeContext", &GetDetachedThreadSafeContext},
    {"FreeThreadSafeContext", &FreeThreadSafeContext},
    {"ThreadSafeContextLock", &ThreadSafeContextLock},
    {"ThreadSafeContextTryLock", &ThreadSafeContextTryLock},
    {"ThreadSafeContextUnlock", &ThreadSafeContextUnlock},
};

}  // namespace

ApiGroup ThreadFunctions() { return kThreadFunctions; }

void Modules::RunOnEngineThread(const std::function<void()>& work) {
  EngineLock& lock = engine_lock();
  if (lock.on_engine_thread()) return work();
  lock.LetEngineThread(work);
}

void AddThreadPart(Modules& modules) {
  modules.set_engine_lock(&modules.AddPart(std::make_unique<ThreadPart>(modules)).lock());
}

}  // namespace slotmesh::modules
