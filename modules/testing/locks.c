/* Test module "locks": many threads that want the engine at once, for tests and measurements.
 *
 *   locks.run threads times   begins; locks.left: how many threads are at it still; locks.taken: how
 *   often the lock was taken; locks.micros: from the end of locks.run to the last thread's end.
 *   locks.try   starts a thread that tries the lock until the process ends.
 */
#include <pthread.h>
#include <sched.h>

#include "slotmesh_module.h"

static long long times;
static long long taken;   /* Guarded by the lock. */
static long long running; /* Guarded by the lock, as are the two below. */
static uint64_t begin_us;
static uint64_t end_us;

static void *Run(void *unused) {
  RedisModuleCtx *ctx = RedisModule_GetThreadSafeContext(NULL);
  (void)unused;
  for (long long i = 0; i < times; ++i) {
    RedisModule_ThreadSafeContextLock(ctx);
    ++taken;
    if (i + 1 == times && --running == 0) end_us = RedisModule_MonotonicMicroseconds();
    RedisModule_ThreadSafeContextUnlock(ctx);
  }
  RedisModule_FreeThreadSafeContext(ctx);
  return NULL;
}

static int RunThreads(RedisModuleCtx *ctx, RedisModuleString **argv, int argc) {
  long long threads = 0;
  if (argc != 3) return RedisModule_WrongArity(ctx);
  if (RedisModule_StringToLongLong(argv[1], &threads) != REDISMODULE_OK || threads < 1 ||
      RedisModule_StringToLongLong(argv[2], &times) != REDISMODULE_OK || times < 1) {
    return RedisModule_ReplyWithError(ctx, "ERR numbers above 0 wanted");
  }
  for (long long i = 0; i < threads; ++i) {
    pthread_t thread;
    if (pthread_create(&thread, NULL, Run, NULL) != 0) break;
    pthread_detach(thread);
    ++running;
  }
  begin_us = RedisModule_MonotonicMicroseconds();
  return RedisModule_ReplyWithLongLong(ctx, running);
}

static void *TryForEver(void *ctx) {
  for (;; sched_yield()) {
    if (RedisModule_ThreadSafeContextTryLock(ctx) != REDISMODULE_OK) continue;
    ++taken;
    RedisModule_ThreadSafeContextUnlock(ctx);
  }
  return NULL;
}

static int Try(RedisModuleCtx *ctx, RedisModuleString **argv, int argc) {
  pthread_t thread;
  (void)argv;
  (void)argc;
  if (pthread_create(&thread, NULL, TryForEver, RedisModule_GetDetachedThreadSafeContext(ctx))) {
    return RedisModule_ReplyWithError(ctx, "ERR no thread");
  }
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static int Left(RedisModuleCtx *ctx, RedisModuleString **argv, int argc) {
  (void)argv;
  (void)argc;
  return RedisModule_ReplyWithLongLong(ctx, running);
}

static int Taken(RedisModuleCtx *ctx, RedisModuleString **argv, int argc) {
  (void)argv;
  (void)argc;
  return RedisModule_ReplyWithLongLong(ctx, taken);
}

static int Micros(RedisModuleCtx *ctx, RedisModuleString **argv, int argc) {
  (void)argv;
  (void)argc;
  return RedisModule_ReplyWithLongLong(ctx, (long long)(end_us - begin_us));
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx *ctx, RedisModuleString **argv,
                                             int argc) {
  (void)argv;
  (void)argc;
  if (RedisModule_Init(ctx, "locks", 1, REDISMODULE_APIVER_1) == REDISMODULE_ERR ||
      RedisModule_CreateCommand(ctx, "locks.run", RunThreads, "", 0, 0, 0) == REDISMODULE_ERR ||
      RedisModule_CreateCommand(ctx, "locks.try", Try, "", 0, 0, 0) == REDISMODULE_ERR ||
      RedisModule_CreateCommand(ctx, "locks.left", Left, "", 0, 0, 0) == REDISMODULE_ERR ||
      RedisModule_CreateCommand(ctx, "locks.micros", Micros, "", 0, 0, 0) == REDISMODULE_ERR ||
      RedisModule_CreateCommand(ctx, "locks.taken", Taken, "", 0, 0, 0) == REDISMODULE_ERR) {
    return REDISMODULE_ERR;
  }
  return REDISMODULE_OK;
}
