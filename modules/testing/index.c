/* Test module "index": indexes the field "title" of all hashes, the way search modules do.
 *
 *   index.all         key and title of each document, ordered by key
 *   index.stamp       from now on, sets the field "stamp" within each hash notification
 *   index.slow        from now on, takes 2 ms for each restored key, and logs its size at each save
 *
 * The module compares event names by address. It keeps the key's string from rename_from to
 * rename_to without retaining it. RediSearch does both.
 */
#include <unistd.h>

#include "modules/testing/helpers.h"

static RedisModuleDict* titles; /* By key; owns the strings. */
static int stamps;
static int is_slow;
static const char* rename_from_event;
static RedisModuleString* renamed_key;

static void Remove(RedisModuleString* key) {
  RedisModuleString* title = NULL;
  if (RedisModule_DictDel(titles, key, &title) == REDISMODULE_OK) {
    RedisModule_FreeString(NULL, title);
  }
}

static void Update(RedisModuleCtx* ctx, RedisModuleString* name) {
  Remove(name);
  RedisModuleKey* key = RedisModule_OpenKey(ctx, name, REDISMODULE_READ);
  RedisModuleString* title = NULL;
  if (RedisModule_KeyType(key) == REDISMODULE_KEYTYPE_HASH) {
    RedisModule_HashGet(key, REDISMODULE_HASH_CFIELDS, "title", &title, NULL);
  }
  if (title != NULL) RedisModule_DictSet(titles, name, title);
  RedisModule_CloseKey(key);
}

static int OnKeyEvent(RedisModuleCtx* ctx, int type, const char* event, RedisModuleString* key) {
  if (rename_from_event == NULL && strcmp(event, "rename_from") == 0) rename_from_event = event;
  if (event == rename_from_event) {
    renamed_key = key;
  } else if (strcmp(event, "del") == 0 || strcmp(event, "expired") == 0) {
    Remove(key);
  } else {
    if (is_slow && strcmp(event, "restore") == 0) usleep(2000);
    if (strcmp(event, "rename_to") == 0) Remove(renamed_key);
    if (stamps && type == REDISMODULE_NOTIFY_HASH) {
      RedisModule_FreeCallReply(RedisModule_Call(ctx, "HSET", "scc", key, "stamp", "1"));
    }
    Update(ctx, key);
  }
  return REDISMODULE_OK;
}

static void Clear(void) {
  RedisModuleDictIter* iterator = RedisModule_DictIteratorStartC(titles, "^", NULL, 0);
  void* title = NULL;
  while (RedisModule_DictNextC(iterator, NULL, &title) != NULL) RedisModule_FreeString(NULL, title);
  RedisModule_DictIteratorStop(iterator);
  RedisModule_FreeDict(NULL, titles);
  titles = RedisModule_CreateDict(NULL);
}

static void OnFlush(RedisModuleCtx* ctx, RedisModuleEvent event, uint64_t subevent, void* data) {
  if (subevent == REDISMODULE_SUBEVENT_FLUSHDB_START) Clear();
}

static int All(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  RedisModule_ReplyWithArray(ctx, 2 * (long)RedisModule_DictSize(titles));
  RedisModuleDictIter* iterator = RedisModule_DictIteratorStartC(titles, "^", NULL, 0);
  size_t size = 0;
  void* title = NULL;
  for (const char* key; (key = RedisModule_DictNextC(iterator, &size, &title)) != NULL;) {
    RedisModule_ReplyWithStringBuffer(ctx, key, size);
    RedisModule_ReplyWithString(ctx, title);
  }
  RedisModule_DictIteratorStop(iterator);
  return REDISMODULE_OK;
}

static int Stamp(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  stamps = 1;
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static void OnSave(RedisModuleCtx* ctx, RedisModuleEvent event, uint64_t subevent, void* data) {
  if (subevent == REDISMODULE_SUBEVENT_PERSISTENCE_ENDED) return;
  RedisModule_Log(ctx, "notice", "saves %d documents", (int)RedisModule_DictSize(titles));
}

static int Slow(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  is_slow = 1;
  RedisModule_SubscribeToServerEvent(ctx, RedisModuleEvent_Persistence, OnSave);
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString** argv,
                                             int argc) {
  static const CommandRow kCommands[] = {{"index.all", All, "readonly", 0},
                                         {"index.slow", Slow, "", 0},
                                         {"index.stamp", Stamp, "", 0}};
  if (RedisModule_Init(ctx, "index", 1, REDISMODULE_APIVER_1) != REDISMODULE_OK) {
    return REDISMODULE_ERR;
  }
  titles = RedisModule_CreateDict(NULL);
  RedisModule_SetModuleOptions(ctx, REDISMODULE_OPTIONS_HANDLE_REPL_ASYNC_LOAD);
  RedisModule_SubscribeToKeyspaceEvents(ctx,
                                        REDISMODULE_NOTIFY_GENERIC | REDISMODULE_NOTIFY_HASH |
                                            REDISMODULE_NOTIFY_EXPIRED | REDISMODULE_NOTIFY_LOADED,
                                        OnKeyEvent);
  RedisModule_SubscribeToServerEvent(ctx, RedisModuleEvent_FlushDB, OnFlush);
  return CreateCommands(ctx, kCommands, COUNT_OF(kCommands));
}
