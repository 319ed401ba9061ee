/* Test module "labels": a number as metadata of any key.
 *
 *   labels.set key number    labels.get key    labels.notes: the numbers of removed keys
 */
#include "modules/testing/helpers.h"

static RedisModuleKeyMetaClassId label_class;

static int Keep(RedisModuleKeyOptCtx* ctx, uint64_t* label) { return 1; }
static void Unlink(RedisModuleKeyOptCtx* ctx, uint64_t* label) { Note("%d", (int)*label); }
static void Free(const char* key, uint64_t label) {}
static void Save(RedisModuleIO* io, void* reserved, uint64_t* label) {
  RedisModule_SaveUnsigned(io, *label);
}
static int Load(RedisModuleIO* io, uint64_t* label, int encver) {
  *label = RedisModule_LoadUnsigned(io);
  return 1;
}
static void Rewrite(RedisModuleIO* io, void* reserved, uint64_t label) {
  RedisModule_EmitAOF(io, "labels.set", "sl", RedisModule_GetKeyNameFromIO(io), (long long)label);
}

static int Set(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 3) return RedisModule_WrongArity(ctx);
  RedisModule_AutoMemory(ctx);
  RedisModuleKey* key = RedisModule_OpenKey(ctx, argv[1], REDISMODULE_READ | REDISMODULE_WRITE);
  if (RedisModule_SetKeyMeta(label_class, key, (uint64_t)Number(argv[2])) != REDISMODULE_OK) {
    return RedisModule_ReplyWithError(ctx, "ERR no such key");
  }
  RedisModule_ReplicateVerbatim(ctx);
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static int Get(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  RedisModule_AutoMemory(ctx);
  RedisModuleKey* key = RedisModule_OpenKey(ctx, argv[1], REDISMODULE_READ);
  uint64_t label = 0;
  if (key == NULL || RedisModule_GetKeyMeta(label_class, key, &label) != REDISMODULE_OK) {
    return RedisModule_ReplyWithNull(ctx);
  }
  return RedisModule_ReplyWithLongLong(ctx, (long long)label);
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString** argv,
                                             int argc) {
  static const CommandRow kCommands[] = {{"labels.set", Set, "write", 1},
                                         {"labels.get", Get, "readonly", 1},
                                         {"labels.notes", TakeNotes, "", 0}};
  if (RedisModule_Init(ctx, "labels", 1, REDISMODULE_APIVER_1) != REDISMODULE_OK) {
    return REDISMODULE_ERR;
  }
  RedisModuleKeyMetaClassConfig config = {.version = REDISMODULE_KEY_META_VERSION,
                                          .copy = Keep,
                                          .move = Keep,
                                          .unlink = Unlink,
                                          .free = Free,
                                          .rdb_load = Load,
                                          .rdb_save = Save,
                                          .aof_rewrite = Rewrite};
  label_class = RedisModule_CreateKeyMetaClass(ctx, "labl", 0, &config);
  if (label_class < 0) return REDISMODULE_ERR;
  return CreateCommands(ctx, kCommands, COUNT_OF(kCommands));
}
