/* Test module "redis8": what redismodule.h has gained from 8.0 to 8.8, apart from key metadata
 * (labels.c) and slot moves (moves.c). With an argument, it registers a command with that flag.
 *
 *   R8.Wide key x8           has more of everything in its description than fixed arrays held
 *   r8.version               what GetServerVersion returns
 *   r8.internal              only for internal connections
 *   r8.secret                their password
 *   r8.get name              the type and the value of any setting
 *   r8.set name value        changes it through the function for its type
 *   r8.names pattern         the names of settings
 *   r8.expiry key            the earliest expiry of a hash's fields
 *   r8.prefix user prefix    1 if the user may read all keys with this prefix
 *   r8.unsubscribe           ends the notes of hash notifications, which name their fields
 *   r8.defrag                how many entries of a dictionary defragmentation has visited
 *   r8.notes
 */
#include "modules/testing/helpers.h"

static long long rate;

static long long GetRate(const char* name, void* data) { return rate; }
static int SetRate(const char* name, long long value, void* data, RedisModuleString** error) {
  rate = value;
  return REDISMODULE_OK;
}

static int Ok(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static int Version(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  Note("%06x", RedisModule_GetServerVersion());
  return TakeNotes(ctx, argv, argc);
}

static int Secret(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  size_t size = 0;
  const char* secret = RedisModule_GetInternalSecret(ctx, &size);
  if (secret == NULL) return RedisModule_ReplyWithNull(ctx);
  return RedisModule_ReplyWithStringBuffer(ctx, secret, size);
}

static int Get(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  RedisModule_AutoMemory(ctx);
  RedisModuleConfigType type;
  if (argc != 2 || RedisModule_ConfigGetType(Text(argv[1]), &type) != REDISMODULE_OK) {
    return RedisModule_ReplyWithNull(ctx);
  }
  const char* name = Text(argv[1]);
  int flag = 0;
  long long number = 0;
  RedisModuleString* text = NULL;
  if (RedisModule_ConfigGetBool(ctx, name, &flag) == REDISMODULE_OK) Note("bool:%d", flag);
  if (RedisModule_ConfigGetNumeric(ctx, name, &number) == REDISMODULE_OK)
    Note("number:%lld", number);
  if (RedisModule_ConfigGetEnum(ctx, name, &text) == REDISMODULE_OK) Note("enum:%s", Text(text));
  if (RedisModule_ConfigGet(ctx, name, &text) == REDISMODULE_OK) Note("text:%s", Text(text));
  return TakeNotes(ctx, argv, argc);
}

static int Set(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 3) return RedisModule_WrongArity(ctx);
  RedisModule_AutoMemory(ctx);
  const char* name = Text(argv[1]);
  RedisModuleConfigType type = REDISMODULE_CONFIG_TYPE_STRING;
  RedisModule_ConfigGetType(name, &type);
  RedisModuleString* error = NULL;
  if (type == REDISMODULE_CONFIG_TYPE_BOOL) {
    RedisModule_ConfigSetBool(ctx, name, (int)Number(argv[2]), &error);
  } else if (type == REDISMODULE_CONFIG_TYPE_NUMERIC) {
    RedisModule_ConfigSetNumeric(ctx, name, Number(argv[2]), &error);
  } else if (type == REDISMODULE_CONFIG_TYPE_ENUM) {
    RedisModule_ConfigSetEnum(ctx, name, argv[2], &error);
  } else {
    RedisModule_ConfigSet(ctx, name, argv[2], &error);
  }
  return error == NULL ? Ok(ctx, argv, argc) : RedisModule_ReplyWithString(ctx, error);
}

static int Names(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  RedisModuleConfigIterator* iterator = RedisModule_ConfigIteratorCreate(ctx, Text(argv[1]));
  for (const char* name; (name = RedisModule_ConfigIteratorNext(iterator)) != NULL;) {
    Note("%s", name);
  }
  RedisModule_ConfigIteratorRelease(ctx, iterator);
  return TakeNotes(ctx, argv, argc);
}

static int Expiry(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  RedisModule_AutoMemory(ctx);
  RedisModuleKey* key = RedisModule_OpenKey(ctx, argv[1], REDISMODULE_READ);
  return RedisModule_ReplyWithLongLong(ctx, RedisModule_HashFieldMinExpire(key));
}

static int Prefix(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 3) return RedisModule_WrongArity(ctx);
  RedisModule_AutoMemory(ctx);
  RedisModuleUser* user = RedisModule_GetModuleUserFromUserName(argv[1]);
  RedisModule_SetContextUser(ctx, user);
  const int result =
      RedisModule_ACLCheckKeyPrefixPermissions(user, argv[2], REDISMODULE_CMD_KEY_ACCESS);
  Note("%s:%d", Text(RedisModule_GetUserUsername(ctx, RedisModule_GetContextUser(ctx))),
       result == REDISMODULE_OK);
  RedisModule_FreeModuleUser(user);
  return TakeNotes(ctx, argv, argc);
}

static void OnFields(RedisModuleCtx* ctx, int type, const char* event, RedisModuleString* key,
                     RedisModuleString** fields, int count) {
  for (int i = 0; i < count; ++i) Note("%s:%s.%s", event, Text(key), Text(fields[i]));
}

static int Unsubscribe(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  const int result = RedisModule_UnsubscribeFromKeyspaceEventsWithSubkeys(
      ctx, REDISMODULE_NOTIFY_HASH, 0, OnFields);
  return RedisModule_ReplyWithLongLong(ctx, result == REDISMODULE_OK);
}

enum { kEntries = 20000 }; /* More than one call of the step function can visit. */
static RedisModuleDict* entries;
static long long visits, visits_of_last_round;

static int OnEntry(RedisModuleDefragCtx* ctx, void* value, unsigned char* key, size_t size,
                   void** moved) {
  ++visits;
  return 0;
}

static int DefragStep(RedisModuleDefragCtx* ctx) {
  static RedisModuleString* resume;
  RedisModuleDict* moved = RedisModule_DefragRedisModuleDict(ctx, entries, OnEntry, &resume);
  if (moved != NULL) entries = moved;
  if (resume != NULL) return 1;
  visits_of_last_round = visits;
  visits = 0;
  return 0;
}

static int Defrag(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (entries == NULL) {
    entries = RedisModule_CreateDict(NULL);
    for (int i = 0; i < kEntries; ++i) RedisModule_DictSetC(entries, &i, sizeof(i), NULL);
    RedisModule_RegisterDefragFunc2(ctx, DefragStep);
  }
  return RedisModule_ReplyWithLongLong(ctx, visits_of_last_round);
}

static int DescribeWide(RedisModuleCtx* ctx) {
  enum { kKeys = 8, kVersions = 12 };
  RedisModuleCommandKeySpec keys[kKeys + 1] = {{0}};
  for (int i = 0; i < kKeys; ++i) {
    keys[i].flags = REDISMODULE_CMD_KEY_RO | REDISMODULE_CMD_KEY_ACCESS;
    keys[i].begin_search_type = REDISMODULE_KSPEC_BS_INDEX;
    keys[i].bs.index.pos = i + 1;
  }
  RedisModuleCommandHistoryEntry history[kVersions + 1] = {{0}};
  for (int i = 0; i < kVersions; ++i) history[i] = (RedisModuleCommandHistoryEntry){"1.0.0", "-"};
  RedisModuleCommandArg arguments[] = {
      {.name = "+", .type = REDISMODULE_ARG_TYPE_PURE_TOKEN, .key_spec_index = -1, .token = "+"},
      {.name = "two words", .type = REDISMODULE_ARG_TYPE_STRING, .key_spec_index = -1},
      {0}};
  const RedisModuleCommandInfo info = {.version = REDISMODULE_COMMAND_INFO_VERSION,
                                       .history = history,
                                       .tips = "a b c d e f g h",
                                       .arity = kKeys + 1,
                                       .key_specs = keys,
                                       .args = arguments};
  return RedisModule_SetCommandInfo(RedisModule_GetCommand(ctx, "R8.Wide"), &info);
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString** argv,
                                             int argc) {
  static const CommandRow kCommands[] = {{"R8.Wide", Ok, "readonly touches-arbitrary-keys", 0},
                                         {"r8.internal", Ok, "internal", 0},
                                         {"r8.version", Version, "", 0},
                                         {"r8.defrag", Defrag, "", 0},
                                         {"r8.secret", Secret, "", 0},
                                         {"r8.get", Get, "", 0},
                                         {"r8.set", Set, "", 0},
                                         {"r8.names", Names, "", 0},
                                         {"r8.expiry", Expiry, "readonly", 1},
                                         {"r8.prefix", Prefix, "", 0},
                                         {"r8.unsubscribe", Unsubscribe, "", 0},
                                         {"r8.notes", TakeNotes, "", 0}};
  if (RedisModule_Init(ctx, "redis8", 1, REDISMODULE_APIVER_1) ||
      CreateCommands(ctx, kCommands, COUNT_OF(kCommands)) || DescribeWide(ctx) ||
      (argc == 1 && RedisModule_CreateCommand(ctx, "r8.flagged", Ok, Text(argv[0]), 0, 0, 0)) ||
      RedisModule_RegisterNumericConfig(ctx, "r8-rate|r8-speed", 5, REDISMODULE_CONFIG_UNPREFIXED,
                                        0, 100, GetRate, SetRate, NULL, NULL) ||
      RedisModule_LoadDefaultConfigs(ctx) || rate != 5 || RedisModule_LoadConfigs(ctx)) {
    return REDISMODULE_ERR;
  }
  return RedisModule_SubscribeToKeyspaceEventsWithSubkeys(ctx, REDISMODULE_NOTIFY_HASH, 0,
                                                          OnFields);
}
