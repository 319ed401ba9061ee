/* Test module "borrower": keeps a pointer into a string between two commands.
 *
 *   borrower.open key    opens the key, and takes the pointer
 *   borrower.close       replies with the bytes behind the pointer, and closes the key
 */
#include "slotmesh_module.h"

static RedisModuleCtx* detached;
static RedisModuleKey* key;
static const char* bytes;
static size_t size;

static int Open(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  key = RedisModule_OpenKey(detached, argv[1], REDISMODULE_READ);
  bytes = RedisModule_StringDMA(key, &size, REDISMODULE_READ);
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static int Close(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  RedisModule_ReplyWithStringBuffer(ctx, bytes, size);
  RedisModule_CloseKey(key);
  return REDISMODULE_OK;
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString** argv,
                                             int argc) {
  if (RedisModule_Init(ctx, "borrower", 1, REDISMODULE_APIVER_1) != REDISMODULE_OK ||
      RedisModule_CreateCommand(ctx, "borrower.open", Open, "", 1, 1, 1) != REDISMODULE_OK) {
    return REDISMODULE_ERR;
  }
  detached = RedisModule_GetDetachedThreadSafeContext(ctx);
  return RedisModule_CreateCommand(ctx, "borrower.close", Close, "", 0, 0, 0);
}
