/* Test module "frees": it counts how often a value's free does not come right before the "del" of
 * its key, on the main thread. */
#include <pthread.h>
#include <stdatomic.h>

#include "modules/testing/helpers.h"

static RedisModuleType* type;
static pthread_t main_thread;
static atomic_llong freed_elsewhere;
static long long freed_unannounced; /* Values freed since the last "del". */
static long long out_of_order;
static long long deleted;

static void* Load(RedisModuleIO* io, int version) {
  RedisModule_LoadUnsigned(io);
  return RedisModule_Alloc(1);
}

static void Save(RedisModuleIO* io, void* value) { RedisModule_SaveUnsigned(io, 0); }

static void Free(void* value) {
  if (pthread_equal(pthread_self(), main_thread)) {
    ++freed_unannounced;
  } else {
    ++freed_elsewhere;
  }
  RedisModule_Free(value);
}

static int OnEvent(RedisModuleCtx* ctx, int kind, const char* event, RedisModuleString* key) {
  if (strcmp(event, "del") != 0) return REDISMODULE_OK;
  ++deleted;
  out_of_order += freed_unannounced != 1;
  freed_unannounced = 0;
  return REDISMODULE_OK;
}

/* frees.make key */
static int Make(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  RedisModuleKey* key = RedisModule_OpenKey(ctx, argv[1], REDISMODULE_WRITE);
  RedisModule_ModuleTypeSetValue(key, type, RedisModule_Alloc(1));
  RedisModule_CloseKey(key);
  RedisModule_ReplicateVerbatim(ctx);
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

/* frees.counts: deletions, those not right after their own free, and frees on other threads. */
static int Counts(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  RedisModule_ReplyWithArray(ctx, 3);
  RedisModule_ReplyWithLongLong(ctx, deleted);
  RedisModule_ReplyWithLongLong(ctx, out_of_order);
  return RedisModule_ReplyWithLongLong(ctx, freed_elsewhere);
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString** argv,
                                             int argc) {
  static const CommandRow kCommands[] = {{"frees.make", Make, "write", 1},
                                         {"frees.counts", Counts, "", 0}};
  if (RedisModule_Init(ctx, "frees", 1, REDISMODULE_APIVER_1) != REDISMODULE_OK) {
    return REDISMODULE_ERR;
  }
  main_thread = pthread_self();
  RedisModuleTypeMethods methods = {.version = 1, .rdb_load = Load, .rdb_save = Save, .free = Free};
  type = RedisModule_CreateDataType(ctx, "test-free", 0, &methods);
  if (type == NULL) return REDISMODULE_ERR;
  RedisModule_SubscribeToKeyspaceEvents(ctx, REDISMODULE_NOTIFY_GENERIC, OnEvent);
  return CreateCommands(ctx, kCommands, COUNT_OF(kCommands));
}
