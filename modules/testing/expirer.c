/* Test module "expirer": it gives a list, set or sorted set an expiry within each notification, or
 * removes that expiry. Both move the key's entry while the notifying command still runs. */
#include "modules/testing/helpers.h"

static int OnKey(RedisModuleCtx* ctx, int type, const char* event, RedisModuleString* name) {
  RedisModuleKey* key = RedisModule_OpenKey(ctx, name, REDISMODULE_READ | REDISMODULE_WRITE);
  const int expires = RedisModule_GetExpire(key) != REDISMODULE_NO_EXPIRE;
  RedisModule_SetExpire(key, expires ? REDISMODULE_NO_EXPIRE : 1000000);
  RedisModule_CloseKey(key);
  return REDISMODULE_OK;
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString** argv,
                                             int argc) {
  if (RedisModule_Init(ctx, "expirer", 1, REDISMODULE_APIVER_1)) return REDISMODULE_ERR;
  return RedisModule_SubscribeToKeyspaceEvents(
      ctx, REDISMODULE_NOTIFY_LIST | REDISMODULE_NOTIFY_SET | REDISMODULE_NOTIFY_ZSET, OnKey);
}
