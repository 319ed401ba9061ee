/* Test module that registers the names in its arguments, as a rival of a built-in family does.
 *
 *   MODULE LOAD rival.so module-name [kind name ...]
 *
 *   command name     replies with the value of its key, or with the text "rival"
 *   type name        a value is one string in version 3, as valkey-json stores a document
 *   category name    the following commands belong to it
 *   setting name     a number without the module's prefix, from -1 to 1000; 7 by default
 *
 * Any other kind makes the load fail.
 */
#include "modules/testing/helpers.h"

static long long setting;

static void* Load(RedisModuleIO* io, int encver) { return RedisModule_LoadString(io); }
static void Save(RedisModuleIO* io, void* value) { RedisModule_SaveString(io, value); }
static void Free(void* value) { RedisModule_FreeString(NULL, value); }

static long long GetSetting(const char* name, void* data) { return setting; }

static int SetSetting(const char* name, long long value, void* data, RedisModuleString** error) {
  setting = value;
  return REDISMODULE_OK;
}

static int Get(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc < 2) return RedisModule_WrongArity(ctx);
  RedisModule_AutoMemory(ctx);
  RedisModuleKey* key = RedisModule_OpenKey(ctx, argv[1], REDISMODULE_READ);
  RedisModuleString* value = RedisModule_ModuleTypeGetValue(key);
  if (value == NULL) return RedisModule_ReplyWithCString(ctx, "rival");
  return RedisModule_ReplyWithString(ctx, value);
}

static int Register(RedisModuleCtx* ctx, const char* kind, const char* name,
                    const char** category) {
  if (strcmp(kind, "command") == 0) {
    const CommandRow row = {name, Get, "readonly", 1};
    if (CreateCommands(ctx, &row, 1) != REDISMODULE_OK) return REDISMODULE_ERR;
    return RedisModule_SetCommandACLCategories(RedisModule_GetCommand(ctx, name), *category);
  }
  if (strcmp(kind, "type") == 0) {
    RedisModuleTypeMethods methods = {
        .version = 1, .rdb_load = Load, .rdb_save = Save, .free = Free};
    return RedisModule_CreateDataType(ctx, name, 3, &methods) ? REDISMODULE_OK : REDISMODULE_ERR;
  }
  if (strcmp(kind, "category") == 0) {
    *category = name;
    return RedisModule_AddACLCategory(ctx, name);
  }
  if (strcmp(kind, "setting") != 0) return REDISMODULE_ERR;
  return RedisModule_RegisterNumericConfig(ctx, name, 7, REDISMODULE_CONFIG_UNPREFIXED, -1, 1000,
                                           GetSetting, SetSetting, NULL, NULL);
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString** argv,
                                             int argc) {
  /* RedisModule_Init needs the name before it provides the function that reads arguments. */
  int (*get_api)(const char*, void*) = NULL;
  memcpy(&get_api, ctx, sizeof(get_api));
  get_api("RedisModule_StringPtrLen", &RedisModule_StringPtrLen);
  if (argc % 2 != 1 ||
      RedisModule_Init(ctx, Text(argv[0]), 1, REDISMODULE_APIVER_1) != REDISMODULE_OK) {
    return REDISMODULE_ERR;
  }
  const char* category = "read";
  for (int i = 1; i < argc; i += 2) {
    if (Register(ctx, Text(argv[i]), Text(argv[i + 1]), &category) != REDISMODULE_OK)
      return REDISMODULE_ERR;
  }
  return RedisModule_LoadConfigs(ctx);
}
