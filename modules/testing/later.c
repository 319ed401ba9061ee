/* Test module "later": commands that block their clients, and do their work when a test says so.
 * The work uses a thread-safe context, as a module's thread would.
 *
 *   later.set key value      sets the key, and replicates that as later.put
 *   later.bare key value     the same, registered without flags
 *   later.any key value      the same, registered without flags and keys
 *   later.early key value    the same as later.set, but it replicates before it blocks
 *   later.get key            replies with the value
 *   later.secret a b c       redacts a before it blocks, and b afterwards
 *   later.quiet a b c        the same, with the flag no-slowlog
 *   later.put key value      sets the key at once
 *   later.keyless key value  the same, registered without keys
 *   later.cache key value    sets the key at once, but is registered as readonly
 *   later.count              the number of commands whose work is still to do
 *   later.go                 does the work of all of them
 */
#include "modules/testing/helpers.h"

typedef struct Work {
  RedisModuleBlockedClient* client;
  RedisModuleString* key;   /* Null if there is only a reply to give. */
  RedisModuleString* value; /* Null for a read. */
  int replicated;
} Work;

static Work works[16];
static size_t work_count;

static void Store(RedisModuleCtx* ctx, RedisModuleString* name, RedisModuleString* value) {
  RedisModuleKey* key = RedisModule_OpenKey(ctx, name, REDISMODULE_WRITE);
  RedisModule_StringSet(key, value);
  RedisModule_CloseKey(key);
}

static int Block(RedisModuleCtx* ctx, RedisModuleString* key, RedisModuleString* value) {
  if (work_count == COUNT_OF(works)) return RedisModule_ReplyWithError(ctx, "ERR too many");
  Work* work = &works[work_count++];
  work->replicated = 0;
  work->client = RedisModule_BlockClient(ctx, NULL, NULL, NULL, 0);
  work->key = key == NULL ? NULL : RedisModule_CreateStringFromString(NULL, key);
  work->value = value == NULL ? NULL : RedisModule_CreateStringFromString(NULL, value);
  RedisModule_BlockedClientMeasureTimeStart(work->client);
  return REDISMODULE_OK;
}

static int SetLater(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  return argc == 3 ? Block(ctx, argv[1], argv[2]) : RedisModule_WrongArity(ctx);
}

static int SetEarly(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 3) return RedisModule_WrongArity(ctx);
  RedisModule_Replicate(ctx, "later.put", "ss", argv[1], argv[2]);
  Block(ctx, argv[1], argv[2]);
  works[work_count - 1].replicated = 1;
  return REDISMODULE_OK;
}

static int GetLater(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  return argc == 2 ? Block(ctx, argv[1], NULL) : RedisModule_WrongArity(ctx);
}

static int Secret(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  RedisModule_RedactClientCommandArgument(ctx, 1);
  Block(ctx, NULL, NULL);
  RedisModule_RedactClientCommandArgument(ctx, 2);
  return REDISMODULE_OK;
}

static int Cache(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 3) return RedisModule_WrongArity(ctx);
  Store(ctx, argv[1], argv[2]);
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static int Put(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc == 3) RedisModule_ReplicateVerbatim(ctx);
  return Cache(ctx, argv, argc);
}

static void Finish(const Work* work) {
  RedisModuleCtx* ctx = RedisModule_GetThreadSafeContext(work->client);
  if (work->value != NULL) {
    Store(ctx, work->key, work->value);
    if (!work->replicated) RedisModule_Replicate(ctx, "later.put", "ss", work->key, work->value);
    RedisModule_FreeString(NULL, work->value);
  }
  if (work->key != NULL && work->value == NULL) {
    RedisModuleKey* key = RedisModule_OpenKey(ctx, work->key, REDISMODULE_READ);
    size_t size = 0;
    const char* bytes = key == NULL ? "" : RedisModule_StringDMA(key, &size, REDISMODULE_READ);
    RedisModule_ReplyWithStringBuffer(ctx, bytes, size);
    RedisModule_CloseKey(key);
  } else {
    RedisModule_ReplyWithSimpleString(ctx, "OK");
  }
  if (work->key != NULL) RedisModule_FreeString(NULL, work->key);
  RedisModule_FreeThreadSafeContext(ctx);
  RedisModule_BlockedClientMeasureTimeEnd(work->client);
  RedisModule_UnblockClient(work->client, NULL);
}

static int Count(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  return RedisModule_ReplyWithLongLong(ctx, (long long)work_count);
}

static int Go(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  for (size_t i = 0; i < work_count; ++i) Finish(&works[i]);
  work_count = 0;
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString** argv,
                                             int argc) {
  static const CommandRow kCommands[] = {
      {"later.set", SetLater, "write", 1},   {"later.bare", SetLater, "", 1},
      {"later.any", SetLater, "", 0},        {"later.get", GetLater, "readonly", 1},
      {"later.secret", Secret, "", 0},       {"later.quiet", Secret, "no-slowlog", 0},
      {"later.put", Put, "write", 1},        {"later.keyless", Put, "write", 0},
      {"later.cache", Cache, "readonly", 1}, {"later.count", Count, "", 0},
      {"later.early", SetEarly, "write", 1}, {"later.go", Go, "no-slowlog", 0}};
  if (RedisModule_Init(ctx, "later", 1, REDISMODULE_APIVER_1)) return REDISMODULE_ERR;
  return CreateCommands(ctx, kCommands, COUNT_OF(kCommands));
}
