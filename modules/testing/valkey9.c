/* Test module "valkey9": what valkeymodule.h has gained up to 9.1. It asks for all functions by
 * their Valkey names, and takes notes of logins, slot moves and commands that did not succeed.
 *
 *   v9.version                     what GetServerVersion returns
 *   v9.may user db command ...     "yes", or the reason of the denial
 *   v9.race milliseconds           waits with a timeout and a timer of the same length
 *   v9.error counted               an error that INFO errorstats counts or not
 *   v9.notes
 *
 * The reply to a write to the string "slow" waits for a timer of 50 ms.
 */
#include "modules/testing/helpers.h"
#include "valkeymodule.h"

static unsigned long long limit;

static unsigned long long GetLimit(const char* name, void* data) { return limit; }
static int SetLimit(const char* name, unsigned long long value, void* data,
                    RedisModuleString** error) {
  limit = value;
  return REDISMODULE_OK;
}

static void OnEvent(RedisModuleCtx* ctx, RedisModuleEvent event, uint64_t subevent, void* data) {
  static const char* const kSteps[] = {"import",         "export",   "import-aborted",
                                       "export-aborted", "imported", "exported"};
  static const char* const kResults[] = {"failed", "rejected", "denied"};
  if (event.id == VALKEYMODULE_EVENT_AUTHENTICATION_ATTEMPT) {
    const ValkeyModuleAuthenticationInfo* login = data;
    Note("login:%s:%d", login->username, login->result == VALKEYMODULE_AUTH_RESULT_GRANTED);
  } else if (event.id == VALKEYMODULE_EVENT_ATOMIC_SLOT_MIGRATION) {
    const ValkeyModuleAtomicSlotMigrationInfo* move = data;
    Note("%s:%d", kSteps[subevent], move->slot_ranges[0].start);
  } else {
    const ValkeyModuleCommandResultInfo* result = data;
    Note("%s:%s", kResults[event.id - VALKEYMODULE_EVENT_COMMAND_RESULT_FAILURE],
         Text(result->argv[0]));
  }
}

static void Unblock(RedisModuleCtx* ctx, void* client) { RedisModule_UnblockClient(client, NULL); }

static int OnString(RedisModuleCtx* ctx, int type, const char* event, RedisModuleString* key) {
  if (strcmp(Text(key), "slow") != 0) return REDISMODULE_OK;
  RedisModuleBlockedClient* client = RedisModule_BlockClient(ctx, NULL, NULL, NULL, 0);
  if (client != NULL) RedisModule_CreateTimer(ctx, 50, Unblock, client);
  return REDISMODULE_OK;
}

static int Version(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  Note("%06x", RedisModule_GetServerVersion());
  return TakeNotes(ctx, argv, argc);
}

static int May(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc < 4) return RedisModule_WrongArity(ctx);
  RedisModuleUser* user = RedisModule_GetModuleUserFromUserName(argv[1]);
  RedisModuleACLLogEntryReason reason = REDISMODULE_ACL_LOG_AUTH;
  const int result =
      RedisModule_ACLCheckPermissions(user, argv + 3, argc - 3, (int)Number(argv[2]), &reason);
  RedisModule_FreeModuleUser(user);
  if (result == REDISMODULE_OK) return RedisModule_ReplyWithCString(ctx, "yes");
  if (reason == REDISMODULE_ACL_LOG_DB) return RedisModule_ReplyWithCString(ctx, "database");
  return RedisModule_ReplyWithCString(ctx, reason == REDISMODULE_ACL_LOG_KEY ? "key" : "command");
}

static int ReplyWinner(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  const int late = RedisModule_IsBlockedTimeoutRequest(ctx);
  return RedisModule_ReplyWithCString(ctx, late ? "timeout" : "timer");
}

static int Race(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  RedisModuleBlockedClient* client =
      RedisModule_BlockClient(ctx, ReplyWinner, ReplyWinner, NULL, Number(argv[1]));
  RedisModule_CreateTimer(ctx, Number(argv[1]), Unblock, client);
  return REDISMODULE_OK;
}

static int Error(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  return RedisModule_ReplyWithCustomErrorFormat(ctx, (int)Number(argv[1]), "OWN obeys:%d",
                                                RedisModule_MustObeyClient(ctx));
}

SLOTMESH_MODULE_ENTRY int ValkeyModule_OnLoad(ValkeyModuleCtx* ctx, ValkeyModuleString** argv,
                                              int argc) {
  static const CommandRow kCommands[] = {{"v9.version", Version, "no-commandlog all-dbs", 0},
                                         {"v9.may", May, "", 0},
                                         {"v9.race", Race, "", 0},
                                         {"v9.error", Error, "", 0},
                                         {"v9.notes", TakeNotes, "", 0}};
  if (ValkeyModule_Init(ctx, "valkey9", 1, VALKEYMODULE_APIVER_1)) return VALKEYMODULE_ERR;
  ValkeyModule_SetModuleOptions(ctx, VALKEYMODULE_OPTIONS_HANDLE_ATOMIC_SLOT_MIGRATION);
  for (uint64_t id = VALKEYMODULE_EVENT_AUTHENTICATION_ATTEMPT;
       id <= VALKEYMODULE_EVENT_COMMAND_RESULT_ACL_REJECTED; ++id) {
    if (id == VALKEYMODULE_EVENT_COMMAND_RESULT_SUCCESS) continue;
    if (RedisModule_SubscribeToServerEvent(ctx, (RedisModuleEvent){id, 1}, OnEvent)) {
      return REDISMODULE_ERR;
    }
  }
  const int failed =
      RedisModule_SubscribeToKeyspaceEvents(ctx, REDISMODULE_NOTIFY_STRING, OnString) ||
      RedisModule_RegisterUnsignedNumericConfig(ctx, "limit", 1, VALKEYMODULE_CONFIG_UNSIGNED, 0,
                                                UINT64_MAX, GetLimit, SetLimit, NULL, NULL) ||
      RedisModule_LoadConfigs(ctx);
  return failed ? REDISMODULE_ERR : CreateCommands(ctx, kCommands, COUNT_OF(kCommands));
}
